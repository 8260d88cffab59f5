/** An error boundary, so that navigation survives a crashed page. */
import { Component, type ReactNode } from 'react';
import { asError } from '../model/errors.ts';
import { ReloadError } from './basics.tsx';

interface BoundaryState {
  readonly error: Error | null;
}

/** Give it a key: changing the key resets the error. */
export class Boundary extends Component<{ readonly children: ReactNode }, BoundaryState> {
  override state: BoundaryState = { error: null };

  static getDerivedStateFromError(thrown: unknown): BoundaryState {
    return { error: asError(thrown) };
  }

  override render(): ReactNode {
    const { error } = this.state;
    return error === null ? this.props.children : <ReloadError error={error} />;
  }
}

/** Whether this server runs the demo of `trustmonitor up`. */
import { useResource } from './resource.ts';

export function useIsDemo(): boolean {
  const state = useResource('/v1/demo').data?.state;
  return state === 'running' || state === 'failed';
}

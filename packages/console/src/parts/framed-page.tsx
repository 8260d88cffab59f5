/** A page of the server, in a frame that is as tall as its content. */
import type { Problem } from '@trustmonitor/protocol';
import { useEffect, useState, type ReactNode } from 'react';
import { ApiProblem } from '../api/client.ts';
import { ErrorMessage, Loading } from './basics.tsx';

/** That of a status page, or of a report. An error has neither. */
const CONTENT = 'body:has(> main), body > article';

interface Props {
  readonly title: string;
  readonly address: string;
  /** What to do instead, if the server refuses the page. */
  readonly otherwise?: ReactNode;
}

/** A browser shows the server's problem document as text. */
function readProblem(document: Document | null): Error {
  try {
    const problem = JSON.parse(document?.querySelector('pre')?.textContent ?? '') as Problem;
    return new ApiProblem(problem.status, problem);
  } catch {
    return new Error('The preview could not be loaded.');
  }
}

/** Trying again would get the same answer. */
const isRefusal = (error: Error): boolean =>
  error instanceof ApiProblem && error.status < 500 && error.status !== 429;

export function FramedPage({ title, address, otherwise }: Props) {
  const [page, setPage] = useState<HTMLElement | Error>();
  const [height, setHeight] = useState(0);
  useEffect(() => {
    if (page === undefined || page instanceof Error) return;
    const measure = (): void => setHeight(page.offsetHeight + 1);
    const observer = new ResizeObserver(measure);
    measure();
    observer.observe(page);
    return () => observer.disconnect();
  }, [page]);
  if (page instanceof Error && isRefusal(page))
    return (
      <>
        <ErrorMessage error={page} />
        {otherwise}
      </>
    );
  if (page instanceof Error) return <ErrorMessage error={page} retry={() => setPage(undefined)} />;
  return (
    <div>
      {page === undefined && <Loading />}
      <iframe
        className="report-sheet"
        title={title}
        src={address}
        height={height}
        onLoad={({ currentTarget: { contentDocument: loaded } }) =>
          setPage(loaded?.querySelector<HTMLElement>(CONTENT) ?? readProblem(loaded))
        }
      />
    </div>
  );
}

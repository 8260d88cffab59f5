/**
 * A model of Spring Boot's default metrics: a summary without quantiles, and its maximum. The labels are those of
 * Spring's `DefaultServerRequestObservationConvention`.
 */
import type { ClientCount } from './verdicts.ts';

export interface RecordedStep extends ClientCount {
  /** `slow/50`: one request of 50 is slow. */
  readonly phase: string;
  readonly text: string;
}

const OUTCOMES: Readonly<Record<string, string>> = {
  2: 'SUCCESS',
  4: 'CLIENT_ERROR',
  5: 'SERVER_ERROR',
};

/** The same requests as in `recorded`. A real maximum lasts for minutes, and here only for its step. */
export function modelSpring(recorded: readonly RecordedStep[]): RecordedStep[] {
  const timers = new Map<string, { count: number; sum: number; max: number }>();
  const time = (uri: string, status: string, seconds: number): void => {
    const labels = `error="none",exception="none",method="GET",outcome="${OUTCOMES[status.charAt(0)]}",status="${status}",uri="${uri}"`;
    const { count = 0, sum = 0, max = 0 } = timers.get(labels) ?? {};
    timers.set(labels, { count: count + 1, sum: sum + seconds, max: Math.max(max, seconds) });
  };
  return recorded.map((step) => {
    const [fault, every] = step.phase.split('/') as [string, string];
    for (const timer of timers.values()) timer.max = 0;
    time('/actuator/prometheus', '200', 0.01);
    for (let i = 0; i < 10; i += 1) time('/actuator/health', '200', 0.01);
    for (let i = 0; i < step.sent; i += 1) {
      const what = i % Number(every) ? '200' : fault;
      if (what === 'slow') time('/cart', '200', 2);
      else if (what !== 'hang') time('/cart', what === 'crash' ? '500' : what, 0.02);
    }
    const lines = [...timers].flatMap(([labels, timer]) =>
      Object.entries(timer).map(
        ([part, value]) => `http_server_requests_seconds_${part}{${labels}} ${value}`,
      ),
    );
    const active = `http_server_requests_active_seconds_max{exception="none",method="GET",outcome="SUCCESS",status="200",uri="UNKNOWN"} ${fault === 'hang' ? 10 : 0.01}`;
    return {
      ...step,
      text: ['# TYPE http_server_requests_seconds summary', ...lines, active, ''].join('\n'),
    };
  });
}

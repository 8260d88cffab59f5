/** How long data is kept. `history/retention/` drops what is older. */

export const RETENTION_SETTINGS = {
  TM_RETENTION_RAW_DAYS: { fallback: '14', what: 'How long rounds, results and batches are kept.' },
  TM_RETENTION_MINUTE_DAYS: { fallback: '7', what: 'The same for minute rollups.' },
  TM_RETENTION_HOUR_DAYS: { fallback: '180', what: 'The same for hour rollups.' },
  TM_RETENTION_DELIVERY_DAYS: { fallback: '90', what: 'The same for the delivery log.' },
} as const;

/** Retention periods in days. Daily rollups and incident evidence are kept permanently. */
export interface Retention {
  readonly rawDays: number;
  readonly minuteDays: number;
  readonly hourDays: number;
  /** For notifications, counted from when they were delivered or abandoned. */
  readonly deliveryDays: number;
}

/** How long an alert and its events are kept after its end. */
export const ALERT_DAYS = 90;

/** The link in a personal message needs its row, which retention keeps at least so long. */
export const LINK_DAYS = 14;

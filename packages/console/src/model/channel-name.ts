/** The server gives no name for a channel that the reader may not see, or that a person has removed. */
export function channelNameOf({
  channel,
  channelName,
}: {
  readonly channel: string;
  readonly channelName?: string;
}): string {
  if (channel === 'another-channel') return 'another recipient';
  return (
    channelName ?? (/^person-.*-[\da-f]{8}-/.test(channel) ? 'a removed personal channel' : channel)
  );
}

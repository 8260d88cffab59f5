/** The form to add or edit a channel. It is loaded lazily, with the channels' schemas. */
import { Loading } from '../parts/basics.tsx';
import { lazyPart } from '../parts/lazy.tsx';

export const ChannelForm = lazyPart(
  async () => (await import('./channel-fields.tsx')).ChannelFields,
  <Loading />,
);

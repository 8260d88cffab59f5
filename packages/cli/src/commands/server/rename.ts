/** `trustmonitor server rename URL` */
import { hostsOf, TrustMonitorError } from '@trustmonitor/protocol';
import type { Context } from '../../platform/context.ts';
import { certificateFiles, hostOf } from '../../supervisor/server/certificate.ts';
import { FORMER_NAME_DAYS } from '../../supervisor/server/former-names.ts';
import type { Places } from '../../platform/data-folder/installed-server.ts';
import { addressOf, publicAddress } from '../../supervisor/server/plan.ts';
import { restartServer } from '../../supervisor/server/restart.ts';
import { serviceOf } from '../../supervisor/server/service/choose.ts';
import { changeSettings, readSettingsFile } from '../../supervisor/server/settings-file.ts';

export async function renameServer(
  address: string,
  places: Places,
  context: Context,
): Promise<void> {
  const { settings, terminal } = context;
  const url = publicAddress(address, 'the new address', true);
  const values = await readSettingsFile(places);
  const before = publicAddress(
    values.get('TM_PUBLIC_URL') ?? '',
    `TM_PUBLIC_URL in ${places.settings}`,
    true,
  );
  if (addressOf(url) === addressOf(before)) {
    terminal.say(`The server has the address ${addressOf(url)} already.`);
    return;
  }
  const kept = addressOf(before).replace(`//${before.hostname}`, `//${url.hostname}`);
  if (addressOf(url) !== kept) {
    const part = url.port === before.port ? 'path' : 'port';
    throw new TrustMonitorError('config.invalid', `a rename cannot change the ${part}`, {
      where: address,
      hint: `write ${kept}: agents that are offline now must still find the server`,
    });
  }
  const broker = values.get('TM_NATS_ADVERTISE');
  const renamed = (one: string) =>
    hostsOf(one)[0] === hostOf(before)
      ? one.toLowerCase().replace(`//${before.hostname}`, `//${url.hostname}`)
      : one;
  await changeSettings(places, {
    TM_PUBLIC_URL: kept,
    ...(broker !== undefined && { TM_NATS_ADVERTISE: broker.split(',').map(renamed).join(',') }),
  });
  await restartServer(serviceOf(places, settings), places);
  terminal.say(`The server is ready: ${kept}`);
  terminal.say(
    `Its certificate keeps ${hostOf(before)} for ${FORMER_NAME_DAYS} days. Keep that name pointing here until each agent has connected: it then moves by itself.`,
  );
  terminal.say('Update what names the old address: heartbeat URLs, links and API clients.');
  const certificate = values.get('TM_TLS_CERT_FILE');
  if (certificate !== undefined && certificate !== certificateFiles(places.data).apiCertificate) {
    terminal.say(`Replace ${certificate} with a certificate for ${hostOf(url)}.`);
  }
}

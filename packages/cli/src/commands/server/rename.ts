/** `trustmonitor server rename URL` */
import { hostsOf, TrustMonitorError } from '@trustmonitor/protocol';
import type { Context } from '@trustmonitor/cli-base/context';
import { certificateFiles, hostOf } from '@trustmonitor/supervisor/server/certificate';
import { FORMER_NAME_DAYS } from '@trustmonitor/supervisor/server/former-names';
import type { Places } from '@trustmonitor/cli-base/data-folder/installed-server';
import { addressOf, publicAddress } from '@trustmonitor/supervisor/server/plan';
import { restartServer } from '@trustmonitor/supervisor/server/restart';
import { serviceOf } from '@trustmonitor/supervisor/server/service/choose';
import { changeSettings, readSettingsFile } from '@trustmonitor/supervisor/server/settings-file';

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

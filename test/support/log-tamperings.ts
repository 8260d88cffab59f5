/** Ways to tamper with a stored log: what is done, its SQL, the checks of `log audit` that fail, and their findings. */
const flip = (column: string, at: number) =>
  `${column} = set_byte(${column}, ${at}, get_byte(${column}, ${at}) # 1)`;

export const TAMPERINGS: readonly [string, string, readonly string[], RegExp][] = [
  [
    'a leaf is changed',
    `update log_entry set ${flip('body', 150)} where idx = 2`,
    ['log.root', 'log.tiles'],
    /log\.tiles: hash 2 of tile\/0\/000\.p\/\d+ is not what the leaves make/,
  ],
  [
    'an entry is dropped',
    // Also drop the leaves that are not cosigned yet, so that none fills the gap.
    `delete from log_entry where idx = 3 or idx >=
         (select max(size) from checkpoint where cosigned is not null)`,
    ['log.entries'],
    /tile\/entries\/000\.p\/\d+ (is not served|has)/,
  ],
  [
    'a batch is dropped, and another stands in its place',
    `update log_entry a set body = b.body from log_entry b where a.idx = 3 and b.idx = 4`,
    ['log.root', 'log.tiles', 'batch.chain'],
    /batch\.chain: leaf 4: a second batch \d+ of \S+-1 \(a fork\)/,
  ],
  [
    'a tile is changed',
    `update log_tile set ${flip('hashes', 5 * 32 + 7)} where level = 0 and idx = 0`,
    ['log.tiles'],
    /hash 5 of tile\/0\/000/,
  ],
  [
    'a leaf is changed, and its tile is computed',
    `delete from log_tile; update log_entry set ${flip('body', 150)} where idx = 2`,
    ['log.root'],
    /log\.root: /,
  ],
  [
    'a tile has lost hashes',
    'update log_tile set hashes = substring(hashes for 32) where level = 0 and idx = 0',
    ['log.tiles'],
    /tile\/0\/000\.p\/\d+ is not served/,
  ],
  [
    'the root is rewritten',
    `update checkpoint set cosigned = regexp_replace(cosigned, E'^([^\\n]*\\n[^\\n]*\\n)[^\\n]{4}', E'\\\\1AAAA')`,
    ['log.signature', 'log.root'],
    /signature by the log trustmonitor\/e2e\/log does not verify/,
  ],
  [
    'the witnesses are taken off',
    'update checkpoint set cosigned = note where cosigned is not null',
    ['witness.policy'],
    /cosigned by no witness/,
  ],
];

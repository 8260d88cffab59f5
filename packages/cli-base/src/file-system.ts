/** For what every command reads: `node:fs/promises` takes longer to load than these files to read. */
import { readdir as list, readFile as read, realpath as follow, stat as examine } from 'node:fs';
import { promisify } from 'node:util';

export const readFile = promisify(read);
export const readdir = promisify(list);
export const realpath = promisify(follow);
export const stat = promisify(examine);

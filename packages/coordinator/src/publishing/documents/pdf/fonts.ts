/** Finds a font for each character: Inter, then DejaVu, then one of the machine's for Chinese, Japanese and Korean. */
import { openSync, type Font } from 'fontkit';
import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';

export type Weight = 'regular' | 'bold';

const CJK =
  /[\p{scx=Han}\p{scx=Hiragana}\p{scx=Katakana}\p{scx=Hangul}\p{scx=Bopomofo}\uFF00-\uFFEF]/u;
/** The files that Linux, macOS and Windows have for these scripts, the best first. */
const CJK_FILES = [
  /^(?:NotoSans(?:CJK\w*|JP|KR|SC|TC)|SourceHanSans\w*)-Regular\./i,
  /^(?:wqy-|DroidSansFallback|ipa(?:ex)?gp?\.|NanumGothic\.|Arial Unicode)/i,
  /^(?:Hiragino Sans GB|AppleSDGothicNeo|msyh|msjh|YuGothR|meiryo|malgun)\./i,
];

/** The files are named in full, for the bundler to find. */
const BUNDLED = {
  regular: () => import.meta.resolve('@expo-google-fonts/inter/400Regular/Inter_400Regular.ttf'),
  bold: () => import.meta.resolve('@expo-google-fonts/inter/600SemiBold/Inter_600SemiBold.ttf'),
  wide: () => import.meta.resolve('dejavu-fonts-ttf/ttf/DejaVuSans.ttf'),
};

export class Fonts {
  readonly #folders: readonly string[];
  /** A Han character has another shape in each region. */
  readonly #region: string;
  readonly #opened = new Map<string, Font | null>();
  readonly #bundled = new Map<string, Font>();
  #machineFiles: readonly string[] | undefined;

  /** `sample` is the text that tells the document's language. */
  constructor(folders: readonly string[], sample: string) {
    this.#folders = folders;
    const isJapanese = /[\p{sc=Hiragana}\p{sc=Katakana}]/u.test(sample);
    this.#region = isJapanese ? 'jp' : /\p{sc=Hangul}/u.test(sample) ? 'kr' : 'sc';
  }

  bundled(name: keyof typeof BUNDLED): Font {
    return this.#bundled.getOrInsertComputed(
      name,
      () => openSync(fileURLToPath(BUNDLED[name]())) as Font,
    );
  }

  /** One font for all of the text, or null. Each is opened only when the ones before it fail. */
  find(text: string, weight: Weight): Font | null {
    const covers = (font: Font): boolean =>
      Array.from(text).every((one) => font.hasGlyphForCodePoint(one.codePointAt(0) ?? 0));
    for (const name of [weight, 'wide'] as const) {
      if (covers(this.bundled(name))) return this.bundled(name);
    }
    if (!CJK.test(text)) return null;
    this.#machineFiles ??= listCjkFiles(this.#folders);
    for (const file of this.#machineFiles) {
      if (!this.#opened.has(file)) this.#opened.set(file, openFace(file, this.#region));
      const font = this.#opened.get(file) ?? null;
      if (font !== null && covers(font)) return font;
    }
    return null;
  }
}

function listCjkFiles(folders: readonly string[]): string[] {
  const files = folders.flatMap((folder) => {
    try {
      return readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((one) =>
        join(folder, one),
      );
    } catch {
      return [];
    }
  });
  const fonts = files.filter((file) => /\.(?:tt[cf]|ot[cf])$/i.test(file)).sort();
  return CJK_FILES.flatMap((name) => fonts.filter((file) => name.test(basename(file))));
}

/** Null for a file that cannot be read. */
function openFace(file: string, region: string): Font | null {
  try {
    const opened = openSync(file);
    if (!('fonts' in opened)) return opened;
    const { fonts } = opened;
    return fonts.find((font) => font.postscriptName?.includes(`CJK${region}`)) ?? fonts[0] ?? null;
  } catch {
    return null;
  }
}

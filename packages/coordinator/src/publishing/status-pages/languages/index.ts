/** The languages of pages, mails and feeds. A new one is a file, a line here and a value of `language`. */
import type { StatusPage } from '@trustmonitor/protocol';
import { AR } from './ar.ts';
import { DE } from './de.ts';
import { EN, type Translation } from './en.ts';
import { ES } from './es.ts';
import { FR } from './fr.ts';
import { JA } from './ja.ts';
import { PT } from './pt.ts';
import { ZH } from './zh.ts';

export interface Words extends Translation {
  /** BCP 47. */
  readonly tag: string;
  readonly dir: 'ltr' | 'rtl';
  /** Of the page's days, and of the times in its mails. UTC by default. */
  readonly timezone?: string;
}

export const LANGUAGES: Readonly<Record<NonNullable<StatusPage['language']>, Words>> = {
  en: { ...EN, tag: 'en', dir: 'ltr' },
  de: { ...DE, tag: 'de', dir: 'ltr' },
  fr: { ...FR, tag: 'fr', dir: 'ltr' },
  es: { ...ES, tag: 'es', dir: 'ltr' },
  pt: { ...PT, tag: 'pt-BR', dir: 'ltr' },
  ja: { ...JA, tag: 'ja', dir: 'ltr' },
  zh: { ...ZH, tag: 'zh-Hans', dir: 'ltr' },
  ar: { ...AR, tag: 'ar', dir: 'rtl' },
};

export const wordsOf = ({
  language = 'en',
  timezone,
}: Pick<StatusPage, 'language' | 'timezone'>): Words =>
  timezone === undefined ? LANGUAGES[language] : { ...LANGUAGES[language], timezone };

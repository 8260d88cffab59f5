/** A page's appearance: readable colours and a custom logo. */
import { describe, expect, test } from 'vitest';
import { contrastOf } from '../../../src/publishing/status-pages/definitions/colours.ts';
import { filesOf } from '../../../src/publishing/status-pages/export.ts';
import { requirePresentable } from '../../../src/publishing/status-pages/definitions/presentable.ts';
import { siteOf } from '../../../src/publishing/status-pages/render/site.ts';
import { styleSheet } from '../../../src/publishing/status-pages/render/style.ts';
import { pageView } from '../../../src/publishing/status-pages/view/page-view.ts';
import { NOW, INCIDENT, PAGE, NOTHING, SITE } from '../../support/public-page.ts';

describe('the appearance of a page', () => {
  const PNG = Buffer.from('89504e470d0a1a0a0000000d', 'hex');
  const logo = `data:image/png;base64,${PNG.toString('base64')}`;

  test('can be customised, with the logo served as a file', async () => {
    const colours = { light: { background: '#fff8e1', text: '#3e2723' } };
    const page = { ...PAGE, logo, colours, accent: '#ffeb3b' };
    expect(() => requirePresentable(page)).not.toThrow();
    const site = siteOf(pageView(page, { ...NOTHING, incidents: [INCIDENT] }, NOW), SITE);
    const files = await filesOf(site);
    expect(files.find(({ path }) => path === 'logo.png')).toEqual({
      path: 'logo.png',
      type: 'image/png',
      encoding: 'base64',
      text: PNG.toString('base64'),
    });
    const index = files.find(({ path }) => path === 'index.html')?.text;
    expect(index).toContain('<img src="logo.png"');
    expect(index).toContain("img-src 'self';");
    const style = files.find(({ path }) => path === 'style.css')?.text ?? '';
    expect(style).toContain('--bg:#fff8e1;--fg:#3e2723');
    // Links in yellow could not be read on it.
    expect(style).toContain('--accent:#ffeb3b;--link:#3e2723');
    expect(styleSheet({})).toContain('--accent:#1a5fb4;--link:#1a5fb4;--bg:#f6f7f9;--fg:#171b22');
  });

  test('tightens the letters of the title', () => {
    expect(styleSheet({})).toMatch(/^h1\{[^}]*letter-spacing:/m);
  });

  test.each(['#000000', '#777777', '#ffffff', '#3355aa', '#c62828', '#ffdd00'])(
    'keeps all text readable on a background of %s',
    (background) => {
      const text = contrastOf(background, '#000000') > 4.5 ? '#000000' : '#ffffff';
      const style = styleSheet({ colours: { light: { background, text } } });
      const [, light = ''] = /^:root\{(.*)\}/.exec(style) ?? [];
      const colours = new Map(
        light.split(';').map((one) => one.slice(2).split(':') as [string, string]),
      );
      for (const [name, colour] of colours) {
        if (!/^(?:fg|dim|link|on-)/.test(name)) continue;
        expect([name, contrastOf(colour, background) >= 4.5]).toEqual([name, true]);
      }
    },
  );

  test.each([
    '/* @import url(https://a.example/) */',
    'a::after { content: "url(https://a.example/)" }',
    'a[href^="https://a.example"] { background: url(data:image/png;base64,AA==), url("#a") }',
    `a { background: url("data:image/svg+xml,<svg xmlns='http://www.w3.org/2000/svg' fill='url(%23a)'/>") }`,
    '@font-face { font-family: "A"; src: url(data:font/woff2;base64,AA==) format("woff2") }',
  ])('may have the CSS %s', (css) => {
    expect(() => requirePresentable({ ...PAGE, css })).not.toThrow();
  });

  test.each<[string, object, string]>([
    [
      '/colours/dark',
      { colours: { dark: { background: '#777777', text: '#888888' } } },
      '4.5 to 1',
    ],
    ['/logo', { logo: logo.replace('png', 'jpeg') }, 'is not a jpg by its content'],
    ['/logo', { logo: `data:image/png;base64,${'A'.repeat(87_384)}AAAA` }, 'may have 65536'],
    ['/css', { css: './status.css' }, 'give the content'],
    ['/css', { css: `/*${'ä'.repeat(40_000)}*/` }, 'style-bytes'],
    ...[
      '@import "https://fonts.example/a.css";',
      '@IMPORT url(a.css);',
      'a { background: url(//cdn.example/a.png) }',
      'a { background: URL( "https://cdn.example/a.png" ) }',
      String.raw`a { background: \75rl(https://cdn.example/a.png) }`,
      'a { background: image-set("data:," 1x, "https://cdn.example/a.png" 2x) }',
      'a { content: "/*"; background: url(/v1/tokens) }',
    ].map((rule): [string, object, string] => ['/css', { css: `b {}\n${rule}` }, 'in line 2']),
  ])('is refused if %s is invalid', (pointer, changes, said) => {
    expect(() => requirePresentable({ ...PAGE, ...changes })).toThrow(
      expect.objectContaining({
        code: 'input.invalid',
        where: pointer,
        message: expect.stringContaining(said) as string,
      }),
    );
  });
});

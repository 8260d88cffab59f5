/** Markdown that renders as this line of plain text. An address in it is still linked, but shows where it leads. */
export const escapeMarkdown = (text: string): string =>
  text.replace(/[\\`*_[\]<>&~|#]|^[-+=]|(?<=^\d+)[.)]/g, '\\$&');

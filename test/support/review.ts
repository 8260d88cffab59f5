/** The console's review of an action that takes something away. */
import type { Page } from 'playwright-core';

/** Confirms it, and returns its text. */
export async function confirmReview(page: Page): Promise<string> {
  const dialog = page.getByRole('alertdialog');
  const text = await dialog.innerText();
  await dialog.getByRole('button').last().click();
  return text;
}

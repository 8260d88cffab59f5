/** The shop as people see it, at `/shop`: a page whose script signs in and orders through the shop's routes. */
import { DEMO_LOGIN } from './orders.ts';

const PAGE = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Demo shop</title>
<link rel="icon" href="data:,">
<style>
  body { max-width: 26rem; margin: 4rem auto; padding: 0 1rem; font: 18px/1.5 sans-serif; color: #222 }
  label, input { display: block; width: 100%; box-sizing: border-box; margin-bottom: .5rem }
  input, button { padding: .5rem 1rem; font: inherit }
  button { border: 0; border-radius: 6px; color: #fff; background: #17695b }
</style>
<h1>Demo shop</h1>
<form id="login" method="dialog">
  <label>User <input name="user" value="${DEMO_LOGIN.user}"></label>
  <label>Password <input name="password" type="password"></label>
  <button>Sign in</button>
</form>
<section id="shelf" hidden>
  <h2>Welcome</h2>
  <p>A teapot costs 25.</p>
  <button id="buy">Buy a teapot</button>
</section>
<p id="note" role="status"></p>
<script src="/shop.js"></script>
`;

/** The broken script has the mistake of a deployment that renamed an element. */
const script = (isBroken: boolean): string => `const find = (id) => document.getElementById(id);
let token = '';

async function call(method, path, content) {
  const headers = { authorization: 'Bearer ' + token };
  const answer = await fetch(path, { method, headers, body: JSON.stringify(content) });
  if (answer.ok) return answer;
  find('note').textContent = (await answer.json()).error;
  throw new Error(method + ' ' + path + ' answered ' + answer.status);
}

find('${isBroken ? 'sign-in' : 'login'}').addEventListener('submit', async ({ target }) => {
  const answer = await call('POST', '/login', Object.fromEntries(new FormData(target)));
  token = (await answer.json()).access_token;
  target.hidden = true;
  find('shelf').hidden = false;
});

find('buy').addEventListener('click', async () => {
  await call('PUT', '/cart', { item: 'teapot', quantity: 1 });
  const placed = await call('POST', '/orders');
  const order = await (await call('GET', placed.headers.get('location'))).json();
  find('note').textContent = 'Your order is ' + order.status + '.';
});
`;

/** Null for other paths. */
export function frontEndFile(
  path: string,
  isBroken: boolean,
): { type: string; text: string } | null {
  if (path === '/shop') return { type: 'text/html; charset=utf-8', text: PAGE };
  return path === '/shop.js' ? { type: 'text/javascript', text: script(isBroken) } : null;
}

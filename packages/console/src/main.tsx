/** The entry point. */
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { App } from './app.tsx';
import { focusOpenedForm, keepFocus } from './parts/focus.ts';
import { applyTheme } from './parts/theme.tsx';

applyTheme();
document.addEventListener('click', focusOpenedForm, true);
document.addEventListener('click', keepFocus, true);
const place = document.getElementById('console');
if (place === null) throw new Error('index.html has no #console element');
createRoot(place).render(
  <StrictMode>
    <App />
  </StrictMode>,
);

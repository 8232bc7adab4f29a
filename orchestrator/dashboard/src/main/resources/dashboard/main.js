import { render } from "preact";
import { App } from "./app.js";
import { redeemCode } from "./core/api.js";
import { html } from "./core/html.js";

/** Trades the code of a link for the session's secret, and removes it from the browser's history. */
async function start() {
  const code = /^#code=(.*)$/.exec(location.hash)?.[1];
  if (code !== undefined) {
    history.replaceState(null, "", "#/");
    await redeemCode(code);
  }
  render(null, document.body);
  render(html`<${App} />`, document.body);
}

addEventListener("hashchange", () => {
  if (location.hash.startsWith("#code=")) void start();
});
await start();

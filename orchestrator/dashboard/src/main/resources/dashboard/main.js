import { render } from "preact";
import { App } from "./app.js";
import { redeemCode } from "./core/api.js";
import { html } from "./core/html.js";
import { href, replaceView } from "./core/router.js";

/** Trades the code of a link for the session's secret, and removes it from the browser's history. */
async function start() {
  render(null, document.body);
  const link = new URLSearchParams(location.hash.slice(1));
  const code = link.get("code");
  if (location.hash.startsWith("#code=") && code !== null) {
    replaceView(href([""], { namespace: link.get("namespace") ?? undefined }));
    await redeemCode(code);
  }
  render(html`<${App} />`, document.body);
}

addEventListener("hashchange", () => {
  if (location.hash.startsWith("#code=")) void start();
});
await start();

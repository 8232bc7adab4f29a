import { Store } from "./store.js";

/** @typedef {{path: string[], query: URLSearchParams}} Route */
/** @typedef {Record<string, string | number | boolean | undefined>} Query */

/** The kubeconfig context, or empty for the first. Another one loads the page again, so no data outlives its cluster. */
export const context = new URLSearchParams(location.search).get("context") ?? "";

/** The view, which the URL's fragment holds: #/list/pods?namespace=shop */
export const route = new Store(parse());
addEventListener("hashchange", () => route.set(parse()));

/** @returns {Route} */
function parse() {
  const [path = "", ...query] = location.hash.slice(1).split("?");
  // URLSearchParams decodes a malformed escape instead of throwing.
  const decode = (/** @type {string} */ segment) => new URLSearchParams(`s=${segment}`).get("s") ?? "";
  return { path: path.split("/").slice(1).map(decode), query: new URLSearchParams(query.join("?")) };
}

/**
 * Returns the URL of a view. It keeps the selected namespace unless the query has one.
 * @param {string[]} path
 * @param {Query} query
 */
export function href(path, query = {}) {
  const search = new URLSearchParams();
  for (const [name, value] of Object.entries({
    namespace: route.value.query.get("namespace") ?? undefined,
    ...query,
  })) {
    if (value !== undefined) search.set(name, String(value));
  }
  return `#/${path.map(encodeURIComponent).join("/")}${search.size ? `?${search.toString()}` : ""}`;
}

/**
 * @param {import("../api.js").Target} target
 * @param {Query} query
 */
export function objectHref(target, view = "summary", query = {}) {
  return href(["object", target.resource, target.namespace || "-", target.name, view], query);
}

/**
 * Changes parameters of the current view without adding to the browser's history.
 * @param {Query} changes
 */
export function setQuery(changes) {
  replaceView(href(route.value.path, { ...Object.fromEntries(route.value.query), ...changes }));
}

/** @param {string} url */
export function replaceView(url) {
  history.replaceState(null, "", url);
  route.set(parse());
}

/** @param {string} name */
export function parameter(name) {
  return route.value.query.get(name) ?? "";
}

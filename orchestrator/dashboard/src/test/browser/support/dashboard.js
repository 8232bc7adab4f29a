import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { NAMESPACE } from "./cluster.js";

/** @import { Page } from "@playwright/test" */

export const ROOT = join(import.meta.dirname, "../../../../../..");
export const KONTIKI = join(ROOT, "kontiki");

/** A `kontiki dashboard` process. */
export class Dashboard {
  #process;
  #exited;
  #lines;
  origin = "";

  /** @param {string[]} options */
  static async start(...options) {
    const dashboard = new Dashboard(options);
    dashboard.origin = new URL(await dashboard.#nextLink()).origin;
    return dashboard;
  }

  /** @param {string[]} options */
  constructor(options) {
    this.#process = spawn(KONTIKI, ["dashboard", "--no-browser", ...options], { stdio: ["pipe", "pipe", "inherit"] });
    this.#exited = once(this.#process, "exit");
    this.#lines = createInterface(this.#process.stdout)[Symbol.asyncIterator]();
  }

  get pid() {
    return Number(this.#process.pid);
  }

  /** Presses Enter. */
  newLink() {
    this.#process.stdin.write("\n");
    return this.#nextLink();
  }

  /**
   * Opens a new link, and waits until the page has its session.
   * @param {Page} page
   */
  async logIn(page) {
    await page.goto(await this.newLink());
    await page.getByRole("heading", { name: /^(Overview|概览)$/ }).waitFor();
  }

  /**
   * Returns the URL of a view of the tests' namespace.
   * @param {string} path such as list/pods
   */
  url(path) {
    return `${this.origin}/#/${path}?namespace=${NAMESPACE}`;
  }

  /**
   * @param {string} resource
   * @param {string} name
   */
  objectUrl(resource, name, tab = "summary") {
    return this.url(`object/${resource}/${NAMESPACE}/${name}/${tab}`);
  }

  async stop() {
    this.#process.kill();
    await this.#exited;
  }

  async #nextLink() {
    for (let line = await this.#lines.next(); !line.done; line = await this.#lines.next()) {
      if (line.value.includes("#code=")) return line.value.trim();
    }
    throw new Error("kontiki dashboard exited without printing a link");
  }
}

import { defineConfig } from "@playwright/test";
import { LAUNCH_OPTIONS } from "./support/chromium.js";

// The tests need a cluster that runs tests/e2e/src/test/resources/dashboard.yaml.
// docs/development/testing.md lists their variables.
export default defineConfig({
  outputDir: "../../../target/browser-tests",
  reporter: "list",
  forbidOnly: true,
  // The tests share the cluster's objects.
  workers: 1,
  timeout: 240_000,
  expect: { timeout: 60_000 },
  use: {
    launchOptions: LAUNCH_OPTIONS,
    viewport: { width: 1280, height: 800 },
    locale: "en-US",
    actionTimeout: 60_000,
    screenshot: "only-on-failure",
  },
});

import { defineConfig } from "@playwright/test";

export default defineConfig({ outputDir: "../../../target/browser-tests" });

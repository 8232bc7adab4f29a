import { Store } from "./store.js";

const browserLanguage = navigator.language.startsWith("zh") ? "zh" : "en";
const browserTheme = matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light";

export const language = new Store(localStorage.getItem("language") ?? browserLanguage);
export const theme = new Store(localStorage.getItem("theme") ?? browserTheme);

export function switchLanguage() {
  language.set(language.value === "en" ? "zh" : "en");
  localStorage.setItem("language", language.value);
  apply();
}

export function switchTheme() {
  theme.set(theme.value === "light" ? "dark" : "light");
  localStorage.setItem("theme", theme.value);
  apply();
}

export function locale() {
  return language.value === "zh" ? "zh-CN" : "en";
}

function apply() {
  document.documentElement.lang = locale();
  document.documentElement.style.colorScheme = theme.value;
}

apply();

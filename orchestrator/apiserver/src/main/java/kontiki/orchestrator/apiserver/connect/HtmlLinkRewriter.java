package kontiki.orchestrator.apiserver.connect;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rewrites the links in an HTML page and leaves everything else unchanged, including comments,
 * scripts and styles. Each instance handles one page on one thread.
 */
final class HtmlLinkRewriter {
  /** The standard attributes whose value is a URL. */
  private static final Set<String> URL_ATTRIBUTES =
      Set.of(
          "action",
          "background",
          "cite",
          "classid",
          "codebase",
          "data",
          "formaction",
          "href",
          "icon",
          "longdesc",
          "poster",
          "profile",
          "src",
          "usemap");

  /** Elements whose content is not markup. */
  private static final List<String> RAW_TEXT_ELEMENTS =
      List.of("script", "style", "textarea", "title");

  /** Matches an attribute name and its quoted or unquoted value. */
  private static final Pattern ATTRIBUTE =
      Pattern.compile("([^\\s\"'>/=]++)\\s*+=\\s*+(\"[^\"]*+\"|'[^']*+'|[^\\s\"'>]++)");

  private final String page;
  private final UnaryOperator<String> rewriter;
  private final StringBuilder out;
  private int position;

  private HtmlLinkRewriter(String page, UnaryOperator<String> rewriter) {
    this.page = page;
    this.rewriter = rewriter;
    this.out = new StringBuilder(page.length() + page.length() / 8);
  }

  static String rewrite(String page, UnaryOperator<String> rewriter) {
    return new HtmlLinkRewriter(page, rewriter).run();
  }

  private String run() {
    for (int open = page.indexOf('<'); open >= 0; open = page.indexOf('<', position)) {
      copyTo(open);
      if (page.startsWith("<!--", open)) {
        copyTo(indexAfter("-->", open + 4));
      } else if (open + 1 < page.length() && Character.isLetter(page.charAt(open + 1))) {
        element(tagEnd(open));
      } else {
        copyTo(open + 1);
      }
    }
    copyTo(page.length());
    return out.toString();
  }

  private void copyTo(int end) {
    out.append(page, position, end);
    position = end;
  }

  private int indexAfter(String text, int from) {
    int found = page.indexOf(text, from);
    return found < 0 ? page.length() : found + text.length();
  }

  /** Returns the index after the next unquoted '>'. */
  private int tagEnd(int open) {
    char quote = 0;
    for (int i = open; i < page.length(); i++) {
      char c = page.charAt(i);
      if (quote != 0) {
        quote = c == quote ? 0 : quote;
      } else if (c == '"' || c == '\'') {
        quote = c;
      } else if (c == '>') {
        return i + 1;
      }
    }
    return page.length();
  }

  private void element(int end) {
    int name = position + 1;
    while (name < end && Character.isLetterOrDigit(page.charAt(name))) {
      name++;
    }
    String element = page.substring(position + 1, name).toLowerCase(Locale.ROOT);
    copyTo(name);
    Matcher attributes = ATTRIBUTE.matcher(page).region(name, end);
    while (attributes.find()) {
      if (URL_ATTRIBUTES.contains(attributes.group(1).toLowerCase(Locale.ROOT))) {
        String value = attributes.group(2);
        int quotes = value.startsWith("\"") || value.startsWith("'") ? 1 : 0;
        copyTo(attributes.start(2) + quotes);
        out.append(rewriter.apply(value.substring(quotes, value.length() - quotes)));
        position = attributes.end(2) - quotes;
      }
    }
    copyTo(end);
    if (RAW_TEXT_ELEMENTS.contains(element)) {
      copyTo(endOf(element));
    }
  }

  private int endOf(String element) {
    String tag = "</" + element;
    for (int i = page.indexOf("</", position); i >= 0; i = page.indexOf("</", i + 2)) {
      if (page.regionMatches(true, i, tag, 0, tag.length())) {
        return i;
      }
    }
    return page.length();
  }
}

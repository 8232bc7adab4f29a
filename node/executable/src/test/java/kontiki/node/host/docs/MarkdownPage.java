package kontiki.node.host.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A page of the documentation. */
record MarkdownPage(Path file, String text) {
  static final Path ROOT = Path.of(System.getProperty("kontiki.root")).toAbsolutePath().normalize();

  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```\\w*\n(.*?)^ *```$");
  private static final Pattern LINK = Pattern.compile("\\]\\(([^):]+)\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");

  /** Returns the README, the security policy and all pages below docs. */
  static List<MarkdownPage> all() throws IOException {
    try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
      return Stream.concat(Stream.of("README.md", ".github/SECURITY.md").map(ROOT::resolve), docs)
          .filter(file -> file.toString().endsWith(".md"))
          .sorted()
          .map(MarkdownPage::read)
          .toList();
    }
  }

  static MarkdownPage read(Path file) {
    try {
      return new MarkdownPage(file, Files.readString(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  List<String> codeBlocks() {
    return CODE_BLOCK.matcher(text).results().map(block -> block.group(1)).toList();
  }

  /** Returns the targets of the relative links, as written. */
  List<String> links() {
    return LINK.matcher(prose()).results().map(link -> link.group(1)).toList();
  }

  /** Returns the file that one of this page's links points to. */
  Path target(String link) {
    String path = link.replaceFirst("#.*", "");
    return path.isEmpty() ? file : file.resolveSibling(path).normalize();
  }

  /** Returns the anchors that GitHub generates for the headings. */
  Set<String> anchors() {
    Set<String> anchors = new HashSet<>();
    for (MatchResult heading : HEADING.matcher(prose()).results().toList()) {
      String base =
          heading.group(1).toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
      String anchor = base;
      for (int repeat = 1; !anchors.add(anchor); repeat++) {
        anchor = base + "-" + repeat;
      }
    }
    return anchors;
  }

  private String prose() {
    return CODE_BLOCK.matcher(text).replaceAll("");
  }

  @Override
  public String toString() {
    return ROOT.relativize(file).toString();
  }
}

package kontiki.node.host.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the links, indexes and command lines of the documentation. */
class DocsTest {
  private static final Path DOCS = MarkdownPage.ROOT.resolve("docs");

  private static List<MarkdownPage> pages;

  @BeforeAll
  static void readPages() throws IOException {
    pages = MarkdownPage.all();
  }

  @Test
  void linksAndAnchorsResolve() {
    List<String> broken = new ArrayList<>();
    for (MarkdownPage page : pages) {
      page.links().stream()
          .filter(link -> !resolves(page, link))
          .forEach(link -> broken.add(page + " -> " + link));
    }
    assertThat(broken).isEmpty();
    assertThat(pages.stream().flatMap(page -> page.links().stream())).hasSizeGreaterThan(100);
  }

  private static boolean resolves(MarkdownPage page, String link) {
    Path target = page.target(link);
    int hash = link.indexOf('#');
    return Files.exists(target)
        && (hash < 0 || MarkdownPage.read(target).anchors().contains(link.substring(hash + 1)));
  }

  @Test
  void everyPageIsInAnIndex() {
    assertThat(pages.stream().filter(page -> page.file().startsWith(DOCS) && !isIndexed(page)))
        .as("pages that neither docs/README.md nor the README.md of their directory links to")
        .isEmpty();
  }

  private static boolean isIndexed(MarkdownPage page) {
    Path main = DOCS.resolve("README.md");
    return page.file().equals(main)
        || Stream.of(main, page.file().resolveSibling("README.md"))
            .filter(index -> Files.exists(index) && !index.equals(page.file()))
            .map(MarkdownPage::read)
            .anyMatch(
                index -> index.links().stream().map(index::target).anyMatch(page.file()::equals));
  }

  @Test
  void commandLinesParse() {
    List<String> errors = new ArrayList<>();
    int commands = 0;
    for (MarkdownPage page : pages) {
      for (String block : page.codeBlocks()) {
        for (DocumentedCommand command : DocumentedCommand.findAll(block)) {
          commands++;
          command.errors().forEach(error -> errors.add(page + ": " + command + ": " + error));
        }
      }
    }
    assertThat(errors).isEmpty();
    assertThat(commands).isGreaterThan(300);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kontiki wrong",
        "$ sudo X=1 ./kontiki up --nodes 2 \\\n  --wrong # comment",
        "port=$(kontiki ctl get pods -o 'a|b' --wrong)",
        "true && kontiki kv member wrong | cat",
        "kontiki etcd --wrong=1 ...",
        "kontiki kv compaction REVISION --wrong"
      })
  void reportsUnknownCommandOrFlag(String block) {
    assertThat(DocumentedCommand.findAll(block).stream().flatMap(one -> one.errors().stream()))
        .singleElement()
        .asString()
        .contains("wrong");
  }
}

package kontiki.node.host.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the links, indexes and command lines of the documentation. */
class DocsTest {
  private static final Path DOCS = MarkdownPage.ROOT.resolve("docs");

  /** Matches kubectl with a flag or one of its commands, but not in a sentence. */
  private static final Pattern KUBECTL_COMMAND =
      Pattern.compile(
          "\\bkubectl"
              + " (-|(annotate|apply|auth|autoscale|certificate|config|cordon|cp|create|debug|delete|describe|diff|drain|edit|exec|explain|expose|get|label|logs|patch|port-forward|replace|rollout|run|scale|set|taint|top|uncordon|wait)\\b)");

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

  @Test
  void theManualNeedsNoKubectl() {
    // These pages compare the two programs, or describe what kubectl's own users see.
    String aboutKubectl =
        "(CHANGELOG|compatibility|ctl|deleting-data|log-retention|performance|upgrade-from-0.1).md";
    List<String> found = new ArrayList<>();
    for (MarkdownPage page : pages) {
      if (!page.toString().matches("docs/(development/.*|decisions/.*|" + aboutKubectl + ")")) {
        page.text()
            .lines()
            .filter(KUBECTL_COMMAND.asPredicate())
            .forEach(line -> found.add(page + ": " + line));
      }
    }
    assertThat(found).as("lines to change to 'kontiki ctl'").isEmpty();
  }

  @Test
  void messagesNeedNoKubectl() throws IOException {
    // These are about a cluster that kubeadm still runs, and about debugging an image without sh.
    String exceptions = ".*(StoredObjectDecoder|TerminalSession).java";
    Pattern lineOfCode = Pattern.compile("^(?!\\s*(/?\\*|//)).*" + KUBECTL_COMMAND.pattern());
    List<String> found = new ArrayList<>();
    List<Path> files = new ArrayList<>();
    try (Stream<Path> roots =
        Files.find(MarkdownPage.ROOT, 5, (path, _) -> path.endsWith("src/main"))) {
      for (Path root : roots.toList()) {
        try (Stream<Path> sources = Files.walk(root)) {
          sources.filter(file -> file.toString().matches(".*[.](java|txt)")).forEach(files::add);
        }
      }
    }
    files.removeIf(file -> file.toString().matches(exceptions));
    for (Path file : files) {
      Files.readAllLines(file).stream()
          .filter(line -> line.contains("kubectl") && lineOfCode.matcher(line).find())
          .forEach(line -> found.add(file + ": " + line));
    }
    assertThat(files).hasSizeGreaterThan(1000);
    assertThat(found).as("lines to change to 'kontiki ctl'").isEmpty();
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

package kontiki.node.setup.cli.componentflags;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.host.CommandModel;
import kontiki.node.kubelet.settings.KubeletSetting;
import kontiki.node.kubelet.settings.KubeletSetting.Group;
import kontiki.node.kubelet.settings.KubeletSetting.Status;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;

class KubeletFlagsTest {
  private static final Path PAGE =
      Path.of(System.getProperty("kontiki.root"), "docs", "reference", "kubelet-flags.md");
  private static final String MARKER =
      "<!-- KubeletFlagsTest generates the rest. To update, run it with -Dgolden.rewrite=true."
          + " -->\n";

  private static List<String> names(Function<KubeletSetting, String> column) {
    return KubeletSetting.ALL.stream().map(column).filter(name -> !name.isEmpty()).toList();
  }

  @Test
  void everyFlagAndFieldOfKubernetesHasOneRow() {
    Map<String, List<String>> upstream = GroupedWords.read("kubelet-names.txt");
    assertThat(names(KubeletSetting::flag))
        .doesNotHaveDuplicates()
        .containsAll(upstream.get("flags"));
    assertThat(names(KubeletSetting::field))
        .doesNotHaveDuplicates()
        // The fields within logging are declared in another repository.
        .map(field -> field.replaceFirst("^logging\\..*", "logging"))
        .containsAll(upstream.get("fields"))
        .filteredOn(field -> !upstream.get("fields").contains(field))
        .containsExactly(
            "containerLogArchiveMaxSize", "containerLogArchiveMaxAge", "deletedVolumeMaxAge");
  }

  @Test
  void implementedFlagsAreTheOptionsOfTheCommand() {
    CommandSpec command =
        CommandModel.forArguments("kubelet").getSubcommands().get("kubelet").getCommandSpec();
    assertThat(command.options().stream().filter(option -> !option.inherited()))
        .flatMap(option -> Stream.of(option.names()).filter(name -> name.startsWith("--")).toList())
        .containsExactlyInAnyOrderElementsOf(names(row -> row.isImplemented() ? row.flag() : ""));
  }

  @Test
  void pageIsUpToDate() throws IOException {
    String page = Files.readString(PAGE);
    String expected =
        page.substring(0, page.indexOf(MARKER))
            + MARKER
            + implemented()
            + unimplemented("Refused", Status.REFUSED)
            + unimplemented("Ignored", Status.IGNORED);
    if (Boolean.getBoolean("golden.rewrite")) {
      Files.writeString(PAGE, expected);
    }
    assertThat(PAGE).as("run this test with -Dgolden.rewrite=true").hasContent(expected);
  }

  private static Map<Group, List<KubeletSetting>> groups(Status status) {
    return KubeletSetting.ALL.stream()
        .filter(row -> row.group().status() == status)
        .collect(
            Collectors.groupingBy(KubeletSetting::group, LinkedHashMap::new, Collectors.toList()));
  }

  private static String code(String text) {
    return text.isEmpty() ? "" : "`" + text + "`";
  }

  private static String implemented() {
    StringBuilder text = new StringBuilder("\n## Implemented\n");
    groups(Status.IMPLEMENTED)
        .forEach((group, rows) -> {
          text.append("\n### " + group.text() + "\n\n");
          String plain =
              rows.stream()
                  .filter(row -> row.description().isEmpty())
                  .map(row -> code(row.flag()))
                  .collect(Collectors.joining(", "));
          text.append(
              plain.isEmpty() ? "" : "See the [reference](kubelet.md) for " + plain + ".\n\n");
          text.append("| Flag | Field | Default | Meaning |\n|---|---|---|---|\n");
          for (KubeletSetting row : rows) {
            if (!row.description().isEmpty()) {
              text.append(
                  "| %s | %s | %s | %s |\n"
                      .formatted(
                          code(row.flag()),
                          code(row.field()) + (row.toleratesInvalid() ? " †" : ""),
                          code(String.join("", row.values())).replace(",", "`, `"),
                          row.description().replaceAll("[a-z.]+\\*", "`$0`")));
            }
          }
        });
    return text.toString();
  }

  private static String unimplemented(String title, Status status) {
    StringBuilder text = new StringBuilder("\n## " + title + "\n\n");
    text.append("| Flags and fields | Reason |\n|---|---|\n");
    groups(status)
        .forEach((group, rows) -> {
          String names =
              rows.stream().map(KubeletFlagsTest::entry).collect(Collectors.joining(", "));
          text.append("| %s | %s |\n".formatted(names, group.text()));
        });
    return text.toString();
  }

  private static String entry(KubeletSetting row) {
    String separator = row.flag().isEmpty() || row.field().isEmpty() ? "" : " / ";
    String value = row.values().isEmpty() ? "" : " (" + code(row.values().getFirst()) + ")";
    return code(row.flag()) + separator + code(row.field()) + value;
  }
}

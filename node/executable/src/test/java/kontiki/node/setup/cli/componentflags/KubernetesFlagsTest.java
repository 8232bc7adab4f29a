package kontiki.node.setup.cli.componentflags;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import kontiki.node.host.CommandModel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

class KubernetesFlagsTest {
  private static final Path PAGE =
      Path.of(System.getProperty("kontiki.root"), "docs", "reference", "kubernetes-flags.md");
  private static final String MARKER =
      "<!-- KubernetesFlagsTest generates the rest. To update, run it with -Dgolden.rewrite=true."
          + " -->\n";

  private final List<String> warnings = new ArrayList<>();

  private static CommandLine command(String name) {
    return CommandModel.forArguments(name).getSubcommands().get(name);
  }

  private ParseResult parse(String line) {
    String[] words = line.split(" ", -1);
    CommandLine command = command(words[0]);
    KubernetesFlagPreprocessor.install(command, warnings::add);
    return command.getParent().parseArgs(words).subcommand();
  }

  static Stream<String> commandLines() {
    return GroupedWords.read("command-lines.txt").entrySet().stream()
        .map(entry -> entry.getKey().split(" ", 2)[0] + " " + String.join(" ", entry.getValue()));
  }

  @ParameterizedTest
  @MethodSource("commandLines")
  void acceptsCommandLinesOfTools(String line) {
    assertThat(parse(line).matchedOptions()).isNotEmpty();
  }

  @Test
  void warnsOnlyIfIgnoredValueWouldChangeSomething() {
    parse("scheduler --profiling=false -v=0 --feature-gates=SidecarContainers=true,AllAlpha=false");
    assertThat(warnings).isEmpty();
    parse("scheduler --profiling -v 4 --kube_api_qps=9 --feature-gates MemoryQoS=true");
    assertThat(warnings)
        .extracting(warning -> warning.replaceFirst(" has no effect.*", ""))
        .containsExactly("--profiling", "--v", "--kube-api-qps", "--feature-gates: MemoryQoS");
  }

  @Test
  void kubeletWarnsAboutIgnoredFlags() {
    ParseResult parsed =
        parse(
            "kubelet --kubeconfig=k --node-name=n --node-ip=127.0.0.1 --fail-swap-on=false -v=2"
                + " --anonymous-auth --max_pods=1 --max-pods 2 --seccomp-default=1");
    assertThat(warnings)
        .extracting(warning -> warning.replaceFirst(" has no effect.*", ""))
        .containsExactly("--v", "--anonymous-auth");
    assertThat(parsed.matchedOptionValue("--max-pods", "")).isEqualTo("2");
    assertThat(parsed.matchedOptionValue("--seccomp-default", false)).isTrue();
  }

  @Test
  void followsGoFlagSyntax() {
    ParseResult parsed = parse("scheduler --secure_port=1 --secure-port=2 --leader-elect=0");
    assertThat(parsed.matchedOptionValue("--secure-port", 0)).isEqualTo(2);
    assertThat(parsed.matchedOptionValue("--leader-elect", true)).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          apiserver --insecure-port=8080 | --insecure-port is not supported except as --insecure-port=0
          apiserver --service-account-lookup=false | --service-account-lookup is not supported
          apiserver --authorization-policy-file a | --authorization-policy-file is not supported
          scheduler --tls-sni-cert-key=a,b | --tls-sni-cert-key is not supported
          scheduler --feature-gates=AllAlpha=true | the feature is always off
          scheduler --feature-gates=SidecarContainers=false | the feature is always on
          scheduler --feature-gates=Sidecar=true | unrecognized feature gate: Sidecar
          scheduler --feature-gates=WatchList | must be true or false
          scheduler --kube-api-qps --tls-min-version=VersionTLS13 | --kube-api-qps needs a value
          kubelet --enable-server=false | --enable-server is not supported except as --enable-server=true
          kubelet --address 127.0.0.1 | --address is not supported
          scheduler --event-ttl=1h | Unknown option
          """)
  void refusesByName(String line, String message) {
    assertThatThrownBy(() -> parse(line))
        .isInstanceOf(ParameterException.class)
        .hasMessageContaining(message);
  }

  @Test
  void noImplementedFlagIsListedAsUnimplemented() {
    for (String name : List.of("apiserver", "controllers", "scheduler")) {
      assertThat(UnimplementedFlag.all())
          .filteredOn(flag -> flag.group().commands().contains(name))
          .extracting(UnimplementedFlag::name)
          .doesNotHaveDuplicates()
          .doesNotContainAnyElementsOf(command(name).getCommandSpec().optionsMap().keySet());
    }
  }

  @Test
  void pageIsUpToDate() throws IOException {
    String page = Files.readString(PAGE);
    String expected =
        page.substring(0, page.indexOf(MARKER))
            + MARKER
            + table("Refused", true)
            + table("Ignored", false);
    if (Boolean.getBoolean("golden.rewrite")) {
      Files.writeString(PAGE, expected);
    }
    assertThat(PAGE).as("run this test with -Dgolden.rewrite=true").hasContent(expected);
  }

  private static String table(String title, boolean isRefused) {
    Map<UnimplementedFlag.Group, List<String>> rows = new LinkedHashMap<>();
    for (UnimplementedFlag flag : UnimplementedFlag.all()) {
      if (flag.group().isRefused() == isRefused) {
        String value = flag.values().isEmpty() ? "" : " (`" + flag.values().getFirst() + "`)";
        rows.computeIfAbsent(flag.group(), _ -> new ArrayList<>())
            .add("`" + flag.name() + "`" + value);
      }
    }
    StringBuilder text = new StringBuilder("\n## " + title + " flags\n\n");
    text.append("| Command | Flags | Reason |\n|---|---|---|\n");
    rows.forEach((group, flags) ->
        text.append(
            "| %s | %s | %s |\n"
                .formatted(
                    String.join(", ", group.commands()),
                    String.join(", ", flags),
                    group.reason())));
    return text.toString();
  }
}

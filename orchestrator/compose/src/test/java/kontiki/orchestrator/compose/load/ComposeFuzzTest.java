package kontiki.orchestrator.compose.load;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.compose.TestProject;
import kontiki.orchestrator.compose.translate.Diagnostics;
import kontiki.orchestrator.compose.translate.ProjectTranslator;
import kontiki.orchestrator.compose.translate.ProjectTranslator.BindMounts;
import kontiki.orchestrator.compose.translate.ProjectTranslator.LiveState;
import kontiki.orchestrator.compose.translate.ServicePlan;
import org.junit.jupiter.params.provider.MethodSource;

/** Any input gives a result, or an error with a location. No input causes a file to be read. */
class ComposeFuzzTest {
  private static final Path DIRECTORY = Path.of("/project");

  static List<byte[]> samples() throws IOException {
    List<byte[]> samples = new ArrayList<>();
    for (String file :
        List.of(
            "syntax/compose.yaml",
            "variables/compose.yaml",
            "variables/.env",
            "merge/compose.override.yaml")) {
      samples.add(Files.readAllBytes(TestProject.SAMPLES.resolve(file)));
    }
    return samples;
  }

  @MethodSource("samples")
  @FuzzTest
  void composeFile(byte[] input) {
    try {
      ComposeNormalizer normalizer = new ComposeNormalizer(DIRECTORY, "/home", _ -> {});
      Interpolator interpolator = new Interpolator(_ -> {});
      ComposeNode model = ComposeNode.at(new SourceLocation("input", 1, ""));
      for (ComposeNode document :
          ComposeYamlParser.parse("input", new String(input, UTF_8), _ -> {})) {
        model =
            ComposeMerger.merge(
                model,
                normalizer.normalize(
                    interpolator.apply(document, Map.of("TAG", "1")), KeySchema.ROOT),
                KeySchema.ROOT);
      }
      for (String section : List.of("secrets", "configs")) {
        model =
            model.update(
                section,
                all -> all.map((_, resource) -> resource.without("file").with("content", "text")));
      }
      model = ModelDefaults.apply(model.with("name", "fuzz"));
      ComposeProject project =
          new ComposeProject(
              ServiceSelector.select(model, List.of("*"), List.of(), true),
              DIRECTORY,
              Map.of(),
              model);
      for (ServicePlan plan :
          ProjectTranslator.translate(
              project,
              new ProjectTranslator.Options(BindMounts.HOST, "1Gi", Map.of(), LiveState.NONE, true),
              new Diagnostics())) {
        plan.objects().forEach(object -> assertThat(Names.dnsSubdomain(object.name())).isEmpty());
      }
    } catch (ComposeException e) {
      assertThat(e).hasMessageStartingWith("input:");
    }
  }

  @MethodSource("samples")
  @FuzzTest
  void envFile(byte[] input) {
    String text = new String(input, UTF_8);
    String quoted = text.replaceAll("[\\\\\"$]", "\\\\$0").replace("\r", "\\r");
    assertThat(parseEnv("A=\"" + quoted + "\"")).isEqualTo(Map.of("A", text));
    try {
      assertThat(parseEnv(text))
          .isEqualTo(parseEnv(text.lines().collect(Collectors.joining("\r\n"))));
    } catch (ComposeException e) {
      assertThat(e).hasMessageStartingWith("input:");
    }
  }

  private static Map<String, String> parseEnv(String text) {
    Map<String, String> variables = new HashMap<>();
    new EnvFileParser("input", text, new Interpolator(_ -> {}))
        .parseInto(variables, Map.of(), false);
    return variables;
  }
}

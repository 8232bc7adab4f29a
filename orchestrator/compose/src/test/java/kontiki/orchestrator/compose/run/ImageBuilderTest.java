package kontiki.orchestrator.compose.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import kontiki.orchestrator.compose.TestProject;
import kontiki.orchestrator.compose.load.ComposeNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImageBuilderTest {
  @Test
  void passesArgumentsInTheEnvironmentUnlessTheBuilderReadsThem(@TempDir Path directory)
      throws IOException {
    ComposeNode build =
        new TestProject(directory)
            .web("build: {args: [NPM_TOKEN, LD_PRELOAD=/a.so, DOCKER_HOST=other]}")
            .write(".env", "NPM_TOKEN=hunter2")
            .load()
            .allServices()
            .get("web", "build");
    ProcessBuilder process =
        new ImageBuilder("docker", List.of(), false)
            .buildProcess(build, "app", directory, directory);
    assertThat(process.command())
        .contains(
            "--build-arg=NPM_TOKEN",
            "--build-arg=LD_PRELOAD=/a.so",
            "--build-arg=DOCKER_HOST=other")
        .noneMatch(argument -> argument.contains("hunter2"));
    assertThat(process.environment())
        .containsEntry("NPM_TOKEN", "hunter2")
        .doesNotContainValue("/a.so")
        .doesNotContainValue("other");
  }
}

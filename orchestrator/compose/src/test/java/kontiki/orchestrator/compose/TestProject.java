package kontiki.orchestrator.compose;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import kontiki.orchestrator.compose.load.ComposeProject;
import kontiki.orchestrator.compose.load.ProjectLoader;

/** A project in a directory, loaded without the variables of the test process. */
public record TestProject(Path directory) {
  public static final Path SAMPLES = Path.of("src/test/resources/projects").toAbsolutePath();

  public TestProject write(String file, String content) throws IOException {
    Files.createDirectories(directory.resolve(file).resolve("..").normalize());
    Files.writeString(directory.resolve(file), content);
    return this;
  }

  /** Writes a service "web" with more keys on line 3, and the lines that follow it. */
  public TestProject web(String keys, String... rest) throws IOException {
    return write(
        "compose.yaml",
        "name: shop\nservices:\n  web: {image: app, " + keys + "}\n" + String.join("\n", rest));
  }

  public ProjectLoader loader(Map<String, String> environment, Consumer<String> warnings) {
    return new ProjectLoader(
        new ProjectLoader.Options(
            List.of(), List.of(), Optional.empty(), Optional.empty(), List.of()),
        directory,
        environment,
        warnings);
  }

  public ComposeProject load(String... services) {
    return loader(Map.of(), _ -> {}).load(List.of(services));
  }
}

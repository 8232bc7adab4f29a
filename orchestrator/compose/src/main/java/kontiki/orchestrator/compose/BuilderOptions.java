package kontiki.orchestrator.compose;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.base.cli.ClusterNames;
import kontiki.orchestrator.compose.load.ComposeNode;
import kontiki.orchestrator.compose.load.ComposeProject;
import kontiki.orchestrator.compose.run.ImageBuilder;
import kontiki.orchestrator.compose.run.ProjectClient;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the commands that build images. */
final class BuilderOptions {
  @Option(
      names = "--builder",
      paramLabel = "PROGRAM",
      description = "docker, podman or buildah (default: the first that is installed).")
  private @Nullable String builder;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "The cluster's data directory, for loading built images.")
  private @Nullable Path dataDirectory;

  /**
   * Builds and loads the images of the services that have 'build', and returns their IDs by name.
   */
  Map<String, String> build(
      ComposeProject project,
      Collection<String> services,
      ProjectClient client,
      PrintWriter out,
      boolean quiet)
      throws IOException, InterruptedException {
    Map<String, String> idsByImage = new HashMap<>();
    for (String service : services) {
      ComposeNode key = project.allServices().get(service, "build");
      if (key.isSet()) {
        ImageBuilder imageBuilder = imageBuilder(key, client, quiet);
        String image = project.image(service);
        out.println(service + ": building " + image + " with " + imageBuilder.program());
        idsByImage.put(image, imageBuilder.build(key, image));
      }
    }
    return idsByImage;
  }

  private ImageBuilder imageBuilder(ComposeNode key, ProjectClient client, boolean quiet)
      throws IOException {
    if (!client.nodesAreLocal()) {
      throw key.error(
          "a built image can be loaded only if all nodes run on this host; push it to a registry,"
              + " set 'image', and use 'up --no-build'");
    }
    String program =
        Optional.ofNullable(builder)
            .or(() -> ImageBuilder.find(System.getenv().getOrDefault("PATH", "")))
            .orElseThrow(() ->
                key.error(
                    "no builder found; install docker, podman or buildah, or use 'kontiki image"
                        + " load' and 'up --no-build'"));
    List<String> load =
        new ArrayList<>(
            List.of(System.getenv().getOrDefault("KONTIKI_LAUNCHER", "kontiki"), "image", "load"));
    if (dataDirectory != null) {
      load.add("--data-dir=" + dataDirectory);
    }
    client.localClusterName().ifPresent(name -> load.add(ClusterNames.FLAG + "=" + name));
    return new ImageBuilder(program, load, quiet);
  }
}

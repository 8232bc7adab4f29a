package kontiki.node.setup.cli.container;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import kontiki.base.cli.ClusterNames;
import kontiki.base.cli.Step;
import kontiki.node.setup.host.images.ImageArchiveOpener;
import kontiki.node.setup.spec.ProgramName;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * The container and the volume of a cluster, as they were when the command started. Both have the
 * same name, and a label that keeps commands from changing those of other programs.
 */
public final class ClusterContainer {
  static final String LABEL = "kontiki.cluster";

  /** How long a stop by Docker or Podman may take, which includes the pods' grace periods. */
  static final String STOP_SECONDS = "120";

  final ContainerProgram program;
  final String name;
  private final @Nullable String cluster;
  private final Optional<JsonObject> container;
  private final Optional<JsonObject> volume;

  private ClusterContainer(ContainerProgram program, @Nullable String cluster) throws IOException {
    this.program = program;
    this.cluster = cluster;
    this.name = cluster == null ? "kontiki" : "kontiki-" + cluster;
    this.container = program.container(name);
    this.volume = program.volume(name);
  }

  /** Uses the program that has the cluster, or else the first one that responds. */
  static ClusterContainer find(List<String> programs, @Nullable String cluster) throws IOException {
    List<ClusterContainer> usable = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    for (String program : programs) {
      try {
        usable.add(new ClusterContainer(new ContainerProgram(program), cluster));
      } catch (IOException unusable) {
        failures.add(unusable.getMessage());
        continue;
      }
      if (usable.getLast().exists() || usable.getLast().hasVolume()) {
        return usable.getLast();
      }
    }
    if (usable.isEmpty()) {
      throw new IOException(
          "--container needs Docker or Podman: install and start one (%s)"
              .formatted(String.join("; ", failures)));
    }
    return usable.getFirst();
  }

  public boolean exists() {
    return container.isPresent();
  }

  boolean hasVolume() {
    return volume.isPresent();
  }

  boolean isRunning() {
    return container.filter(one -> one.objectOrEmpty("State").bool("Running")).isPresent();
  }

  Optional<String> label(String key) {
    return container.map(one -> one.stringAt("Config", "Labels", key));
  }

  /** Differs from the context of any cluster on the host itself. */
  String context() {
    return program.name() + "-" + name;
  }

  /** Returns a command line for this cluster, for messages. */
  String command(String subcommand) {
    return "%s %s --container%s"
        .formatted(
            ProgramName.NAME,
            subcommand,
            cluster == null ? "" : " " + ClusterNames.FLAG + " " + cluster);
  }

  /** Throws unless 'up --container' has created the container and the volume, if they exist. */
  void checkOwned() throws IOException {
    boolean isOtherContainer = exists() && label(LABEL).isEmpty();
    if (isOtherContainer || volume.filter(one -> one.at("Labels", LABEL) == null).isPresent()) {
      throw new IOException(
          "'up --container' did not create the %s %s: manage it with %s, or use another --cluster-name; nothing was changed"
              .formatted(isOtherContainer ? "container" : "volume", name, program.name()));
    }
  }

  /** Throws if the user has named a cluster that has neither a container nor a volume. */
  void checkNameIsKnown() throws IOException {
    if (cluster == null || exists() || hasVolume()) {
      return;
    }
    String others =
        program
            .run("volume", "ls", "--quiet", "--filter", "label=" + LABEL)
            .lines()
            .sorted()
            .map(one ->
                one.equals("kontiki") ? "the default cluster" : one.replaceFirst("^kontiki-", ""))
            .collect(Collectors.joining(", "));
    throw new IOException(
        "there is no cluster named %s; %s has %s"
            .formatted(cluster, program.name(), others.isEmpty() ? "no other cluster" : others));
  }

  /** Returns a command of kontiki in the container, which prints to this process's streams. */
  ProcessBuilder inner(String subcommand, List<String> arguments) throws IOException {
    checkNameIsKnown();
    if (!isRunning()) {
      throw new IOException(
          "%s has no running container %s: start it with '%s'"
              .formatted(program.name(), name, command("up")));
    }
    List<String> words = new ArrayList<>(List.of("exec", "--interactive", name, "kontiki"));
    words.addAll(List.of(subcommand.split(" ")));
    words.addAll(arguments);
    return program.command(words).redirectOutput(Redirect.INHERIT).redirectError(Redirect.INHERIT);
  }

  /** Runs a command of kontiki in the container, and returns its exit code. */
  public int run(String subcommand, List<String> arguments)
      throws IOException, InterruptedException {
    Process process = inner(subcommand, arguments).start();
    process.getOutputStream().close();
    return process.waitFor();
  }

  /** Like 'image load' on a host: the source is a file, '-', or the name of a local image. */
  public int loadImage(String source, List<String> names) throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(List.of("-"));
    names.forEach(one -> arguments.add("--name=" + one));
    if (source.equals("-") || !ImageArchiveOpener.isImageName(source)) {
      Redirect input = source.equals("-") ? Redirect.INHERIT : Redirect.from(new File(source));
      if (!source.equals("-") && !new File(source).exists()) {
        throw new IOException("cannot load " + source + ": there is no such file");
      }
      return inner("image load", arguments).redirectInput(input).start().waitFor();
    }
    String tagged = ImageArchiveOpener.withTag(source);
    if (!program.tryRun(List.of("image", "inspect", tagged)).isSuccess()) {
      throw new IOException(
          "cannot load %s: there is no such file, and %s has no such image"
              .formatted(source, program.name()));
    }
    if (names.isEmpty() && tagged.contains(":") && !tagged.startsWith("sha256:")) {
      arguments.add("--name=" + tagged); // Podman saves "app" as "localhost/app"
    }
    ProcessBuilder save = program.command(List.of("save", tagged)).redirectError(Redirect.INHERIT);
    return ProcessBuilder.startPipeline(List.of(save, inner("image load", arguments)))
        .getLast()
        .waitFor();
  }

  Step stopStep() {
    return new Step(
        "stop-container",
        "Stop the pods and the container %s.".formatted(name),
        () -> program.run("stop", "-t", STOP_SECONDS, name));
  }

  Step removeStep() {
    return new Step(
        "remove-container",
        "Delete the container %s.".formatted(name),
        () -> program.run("rm", "--force", name));
  }
}

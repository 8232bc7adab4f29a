package kontiki.orchestrator.compose.run;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.orchestrator.compose.load.ComposeNode;

/**
 * Builds images with Docker, Podman or Buildah, and loads them into the nodes of this host.
 *
 * @param loadCommand {@code kontiki image load} with its options
 * @param quiet whether to discard the standard output of both programs
 */
public record ImageBuilder(String program, List<String> loadCommand, boolean quiet) {
  /** The variables that would change what the builder itself does. */
  private static final Pattern BUILDER_VARIABLE =
      Pattern.compile(
          "(?i)PATH|HOME|USER|TMPDIR|GO(DEBUG|GC|MAXPROCS|MEMLIMIT|TRACEBACK)|GCONV_PATH|BASH_ENV|ENV|.*_PROXY"
              + "|_?(LD|GLIBC|XDG|SSL_CERT|SSH_AUTH|GIT_(SSH|CONFIG|EXEC|ASKPASS|PROXY)|DOCKER|BUILDKIT|BUILDX|BUILDAH|PODMAN|CONTAINERS?|STORAGE|REGISTRY_AUTH)(_.*)?");

  /** Returns the first builder on a search path. */
  public static Optional<String> find(String searchPath) {
    return Stream.of("docker", "podman", "buildah")
        .filter(name ->
            Stream.of(searchPath.split(File.pathSeparator, -1))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, name))))
        .findFirst();
  }

  /** Builds and loads an image, and returns its ID. The builder writes to this process's output. */
  public String build(ComposeNode build, String image) throws IOException, InterruptedException {
    Path scratch = Files.createTempDirectory("kontiki-compose");
    Path idFile = scratch.resolve("id");
    Path archive = scratch.resolve("image.tar");
    Path inline = scratch.resolve("Dockerfile");
    try {
      Files.writeString(inline, build.get("dockerfile_inline").text());
      run(build, buildProcess(build, image, idFile, inline), "see its output above");
      run(
          build,
          program.endsWith("buildah")
              ? new ProcessBuilder(
                  program, "push", "--quiet", "--", image, "docker-archive:" + archive)
              : new ProcessBuilder(program, "save", "--output", archive.toString(), "--", image),
          "see its output above");
      run(
          build,
          new ProcessBuilder(
              Stream.concat(loadCommand.stream(), Stream.of("--tag=" + image, archive.toString()))
                  .toList()),
          "loading an image needs root, and the cluster's --data-dir");
      return Files.readString(idFile).strip();
    } finally {
      for (Path file : List.of(idFile, archive, inline, scratch)) {
        Files.deleteIfExists(file);
      }
    }
  }

  ProcessBuilder buildProcess(ComposeNode build, String image, Path idFile, Path inline) {
    String context = build.get("context").text();
    String dockerfile = build.get("dockerfile").text(inline.toString());
    List<String> command =
        new ArrayList<>(
            List.of(
                program,
                "build",
                "--tag=" + image,
                "--iidfile=" + idFile,
                "--file="
                    + (context.startsWith("/") && !dockerfile.startsWith("/")
                        ? context + "/" + dockerfile
                        : dockerfile)));

    for (String key : List.of("target", "network", "no_cache", "pull")) {
      if (build.get(key).isSet()) {
        command.add("--" + key.replace('_', '-') + "=" + build.get(key).text());
      }
    }
    // Every local user can read a command line, and arguments are often tokens.
    Map<String, String> variables = new HashMap<>();
    build
        .get("args")
        .entries()
        .forEach((name, value) -> {
          if (value.text().equals(System.getenv(name))
              || (name.matches("\\w+") && !BUILDER_VARIABLE.matcher(name).matches())) {
            variables.put(name, value.text());
            command.add("--build-arg=" + name);
          } else {
            command.add("--build-arg=" + name + "=" + value.text());
          }
        });
    build
        .get("labels")
        .entries()
        .forEach((name, value) -> command.add("--label=" + name + "=" + value.text()));
    command.add(context);
    ProcessBuilder process = new ProcessBuilder(command);
    process.environment().putAll(variables);
    return process;
  }

  private void run(ComposeNode build, ProcessBuilder builder, String advice)
      throws IOException, InterruptedException {
    List<String> command = builder.command();
    Process process =
        builder
            .redirectOutput(quiet ? Redirect.DISCARD : Redirect.INHERIT)
            .redirectError(Redirect.INHERIT)
            .start();
    try {
      process.getOutputStream().close(); // The input is for the container of 'run'.
      int code = process.waitFor();
      if (code != 0) {
        throw build.error(
            "'%s %s' exited with code %d; %s"
                .formatted(command.get(0), command.get(1), code, advice));
      }
    } finally {
      process.destroy();
    }
  }
}

package kontiki.orchestrator.cli;

import java.io.IOException;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.client.ManifestReader;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that specify manifest files. */
public final class FilenameOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Option(
      names = {"-f", "--filename"},
      paramLabel = "FILE",
      description = "A file, a directory, or - for standard input.")
  private List<String> files = List.of();

  @Option(
      names = {"-R", "--recursive"},
      description = "Read the subdirectories of -f too.")
  private boolean recursive;

  @Option(
      names = {"-k", "--kustomize"},
      hidden = true)
  private @Nullable String kustomization;

  /** Returns the objects in the files, or an empty list without {@code -f}. */
  List<JsonObject> read() throws IOException {
    if (kustomization != null) {
      throw SubcommandPreprocessor.kubectlOnly(spec, spec.name() + " -k");
    }
    List<JsonObject> objects = ManifestReader.read(files, recursive);
    if (objects.isEmpty() && !files.isEmpty()) {
      throw new IOException(
          "no objects passed to " + spec.name() + ": " + String.join(", ", files) + " has none");
    }
    return objects;
  }

  /** Returns the objects in the files, for a command that requires {@code -f}. */
  public List<JsonObject> readRequired() throws IOException {
    if (files.isEmpty() && kustomization == null) {
      throw new ParameterException(
          spec.commandLine(), "Missing required option: '--filename=FILE'");
    }
    return read();
  }
}

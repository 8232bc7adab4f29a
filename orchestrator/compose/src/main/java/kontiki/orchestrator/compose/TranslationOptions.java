package kontiki.orchestrator.compose;

import java.util.Map;
import java.util.Objects;
import kontiki.base.cli.SkipSettingFlag;
import kontiki.orchestrator.compose.translate.ProjectTranslator;
import kontiki.orchestrator.compose.translate.ProjectTranslator.BindMounts;
import kontiki.orchestrator.compose.translate.ProjectTranslator.LiveState;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options that {@code up}, {@code run} and {@code convert} share. */
final class TranslationOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Option(names = "--strict", description = "Fail if there is a warning.")
  boolean strict;

  @Option(
      names = "--selinux",
      description =
          "Set SELinux levels, so that services can share volumes (default: if 'up' finds a node"
              + " with SELinux).")
  boolean seLinux;

  @Mixin final SkipSettingFlag skipped = new SkipSettingFlag();

  private @Nullable BindMounts bindMounts;
  private String volumeSize = "10Gi";

  @Option(
      names = "--bind-mounts",
      paramLabel = "MODE",
      description =
          "'host' mounts the node's files, and keeps a pod that writes them on its node; 'shared'"
              + " lets it move, for paths that all nodes share; 'copy' mounts a read-only copy of"
              + " files in the project directory (default: host, but copy for 'up' with nodes on"
              + " other hosts).")
  void bindMounts(String mode) {
    bindMounts =
        switch (mode) {
          case "host" -> BindMounts.HOST;
          case "shared" -> BindMounts.SHARED;
          case "copy" -> BindMounts.COPY;
          default ->
              throw new ParameterException(
                  spec.commandLine(), "--bind-mounts must be host, shared or copy");
        };
  }

  @Option(
      names = "--volume-size",
      paramLabel = "SIZE",
      description = "The storage that each new PVC requests (default: 10Gi).")
  void volumeSize(String size) {
    if (!size.matches("[1-9][0-9]{0,5}[MGT]i?")) {
      throw new ParameterException(
          spec.commandLine(), "--volume-size must be a size such as 500Mi or 10Gi");
    }
    volumeSize = size;
  }

  ProjectTranslator.Options resolve(
      BindMounts defaultMode, Map<String, String> imageIds, LiveState live) {
    return new ProjectTranslator.Options(
        Objects.requireNonNullElse(bindMounts, defaultMode), volumeSize, imageIds, live, seLinux);
  }
}

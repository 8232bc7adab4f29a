package kontiki.node.kubelet.plan;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import java.util.Objects;
import java.util.stream.Stream;
import kontiki.base.process.RuntimeStartErrors;

/**
 * Keeps Secrets out of the container runtime's error about a program that it cannot run. It needs
 * only the spec, so it still works after the Secret has changed or the kubelet has restarted. Pure.
 */
public final class StartErrorRedactor {
  private StartErrorRedactor() {}

  /** Returns the error with the program as the spec has it, if a Secret may be expanded in it. */
  public static String redact(String error, Container container) {
    return Stream.concat(container.getCommand().stream(), container.getArgs().stream())
        .limit(1)
        .filter(program -> program != null && program.contains("$(") && hasSecrets(container))
        .findFirst()
        .map(program -> RuntimeStartErrors.replaceCommand(error, program))
        .orElse(error);
  }

  /** An env file is how an init container passes on a credential. */
  private static boolean hasSecrets(Container container) {
    return container.getEnvFrom().stream().anyMatch(source -> source.getSecretRef() != null)
        || container.getEnv().stream()
            .map(EnvVar::getValueFrom)
            .filter(Objects::nonNull)
            .anyMatch(source -> source.getSecretKeyRef() != null || source.getFileKeyRef() != null);
  }
}

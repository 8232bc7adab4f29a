package kontiki.node.host.machine;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Installs packages with apt-get. It never removes a package, and starts no service, since each
 * node runs its own containerd.
 *
 * @param policy the script that tells packages whether to start their services
 * @param environment additional variables for apt-get
 * @param warnings receives the conditions that delay the installation or do not stop it
 */
record AptInstaller(Path policy, Map<String, String> environment, Consumer<String> warnings) {
  private static final int LOCK_TIMEOUT_SECONDS = 600;
  private static final String WAITING = "Waiting for cache lock: ";

  void install(List<String> packages) throws IOException, InterruptedException {
    // One unreachable repository fails the update, although the others may have the packages.
    aptGet(List.of("update", "-qq"))
        .ifPresent(failure -> warnings.accept(failure + "; continuing"));
    List<String> install =
        new ArrayList<>(List.of("install", "-y", "-q", "--no-remove", "--no-install-recommends"));
    install.add("-oDPkg::Lock::Timeout=" + LOCK_TIMEOUT_SECONDS);
    boolean hasPolicy = Files.exists(policy, LinkOption.NOFOLLOW_LINKS);
    if (!hasPolicy) {
      // apt runs this once it has the lock, so the policy does not affect the previous holder.
      install.add(
          "-oDPkg::Pre-Invoke::=printf '#!/bin/sh\\nexit 101\\n' >%1$s && chmod 755 %1$s"
              .formatted(policy));
    }
    install.addAll(packages);
    try {
      Optional<String> failure = aptGet(install);
      if (failure.isPresent()) {
        throw new IOException(
            "%s; no package was removed: 'apt-get install --no-remove %s' shows the details"
                .formatted(failure.get(), String.join(" ", packages)));
      }
    } finally {
      if (!hasPolicy) {
        Files.deleteIfExists(policy);
      }
    }
  }

  /** Runs apt-get, and returns a description of the failure if it fails. */
  private Optional<String> aptGet(List<String> arguments) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(List.of("apt-get")));
    builder.command().addAll(arguments);
    builder.environment().putAll(Map.of("DEBIAN_FRONTEND", "noninteractive", "LC_ALL", "C"));
    builder.environment().putAll(environment);
    Process process =
        builder.redirectErrorStream(true).redirectInput(new File("/dev/null")).start();
    List<String> output = new ArrayList<>();
    try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith(WAITING) && !output.contains(line)) {
          warnings.accept(
              "apt-get waits up to %d minutes for another installation: %s"
                  .formatted(LOCK_TIMEOUT_SECONDS / 60, line.substring(WAITING.length())));
        }
        output.add(line);
      }
    }
    int code = process.waitFor();
    if (code == 0) {
      return Optional.empty();
    }
    String cause =
        output.stream().filter(line -> line.startsWith("E: ")).findFirst().orElse("code " + code);
    return Optional.of("apt-get %s failed (%s)".formatted(arguments.getFirst(), cause));
  }
}

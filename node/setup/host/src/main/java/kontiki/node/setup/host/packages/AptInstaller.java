package kontiki.node.setup.host.packages;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import kontiki.base.files.DurableFiles;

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

  /**
   * Affects only the packages that Kontiki installs, so it does no harm if a crash leaves it. An
   * action in parentheses is one that invoke-rc.d refuses without a policy, too.
   */
  private static final String POLICY =
      """
      #!/bin/sh
      # Written by Kontiki while it installs packages. It can be deleted.
      case $KONTIKI_INSTALLING:$* in yes:* | *'('*) exit 101 ;; esac
      """;

  /** Deletes the policy, unless it is the administrator's. */
  static void removePolicy(Path policy) throws IOException {
    // On a read-only /usr, even deleting a missing file fails.
    if (Files.exists(DurableFiles.temporary(policy))) {
      Files.delete(DurableFiles.temporary(policy));
    }
    if (Files.isRegularFile(policy, LinkOption.NOFOLLOW_LINKS)
        && Files.size(policy) == POLICY.length()
        && Files.readString(policy, StandardCharsets.ISO_8859_1).equals(POLICY)) {
      Files.delete(policy);
    }
  }

  void install(List<String> packages) throws IOException, InterruptedException {
    // One unreachable repository fails the update, although the others may have the packages.
    aptGet(List.of("update", "-qq"))
        .ifPresent(failure -> warnings.accept(failure + "; continuing"));
    List<String> install =
        new ArrayList<>(List.of("install", "-y", "-q", "--no-remove", "--no-install-recommends"));
    install.add("-oDPkg::Lock::Timeout=" + LOCK_TIMEOUT_SECONDS);
    if (!Files.exists(policy, LinkOption.NOFOLLOW_LINKS)) {
      DurableFiles.write(
          policy,
          POLICY.getBytes(StandardCharsets.US_ASCII),
          PosixFilePermissions.fromString("rwxr-xr-x"));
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
      removePolicy(policy);
    }
  }

  /** Runs apt-get, and returns a description of the failure if it fails. */
  private Optional<String> aptGet(List<String> arguments) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(List.of("apt-get")));
    builder.command().addAll(arguments);
    builder
        .environment()
        .putAll(
            Map.of(
                "DEBIAN_FRONTEND", "noninteractive", "LC_ALL", "C", "KONTIKI_INSTALLING", "yes"));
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

package kontiki.node.setup.supervisor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import kontiki.base.cli.ErrorFormatter;
import kontiki.node.setup.host.system.CreatedDirectories;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.HostClusters;
import kontiki.node.setup.spec.KubeconfigGenerator;
import kontiki.node.setup.spec.ProgramName;
import kontiki.node.setup.spec.UserKubeconfig;
import kontiki.node.setup.spec.UserKubeconfigLocator;
import kontiki.orchestrator.client.KubeConfig;

/**
 * The context of a single-host cluster in its users' kubeconfigs. The spec names the file of the
 * latest {@code up}. Other files that have the context are listed next to the spec, so that their
 * certificates are renewed too, and {@code down} cleans them all.
 */
public record ClusterContexts(ClusterSpec spec) {
  private Path list() {
    return spec.dataDirectory().resolve("user-kubeconfigs");
  }

  private String context() {
    return spec.slot().context();
  }

  /** Returns the files that may have the context. */
  public Set<Path> files() throws IOException {
    Set<Path> files = new LinkedHashSet<>();
    spec.kubeconfig().ifPresent(files::add);
    if (Files.exists(list())) {
      Files.readAllLines(list()).forEach(line -> files.add(Path.of(line)));
    }
    return files;
  }

  /** Leaves out the cluster's own kubeconfigs, which already select it. */
  private List<Path> callerFiles() throws IOException {
    UserKubeconfigLocator caller = UserKubeconfigLocator.ofThisProcess();
    List<Path> files = new ArrayList<>(List.of(caller.firstFile()));
    caller.fileOfRootShell().ifPresent(files::add);
    return files.stream()
        .distinct()
        .filter(file -> !file.startsWith(spec.dataDirectory()))
        .toList();
  }

  /** Throws if the caller's kubeconfig cannot get the context. Changes nothing. */
  public void check() throws IOException {
    for (Path file : callerFiles()) {
      new UserKubeconfig(file).check(context());
    }
  }

  /** Makes the cluster the one that the caller's next kubectl command uses. */
  public void select(KubeConfig admin, Consumer<String> progress) throws IOException {
    List<Path> selected = callerFiles();
    if (!selected.isEmpty()) {
      record(selected, progress);
    }
    for (Path file : selected) {
      if (new UserKubeconfig(file).merge(admin, HostClusters.LOCAL.contextsExcept(spec.slot()))
          && !ProgramName.isInContainer()) {
        progress.accept("context " + context() + " is in " + file + ", and is the current one");
      }
    }
  }

  /** Runs before the files change, so that {@link #remove} finds them after an interruption. */
  private void record(List<Path> selected, Consumer<String> progress) throws IOException {
    ClusterDataDirLayout layout = spec.layout();
    ClusterSpec saved = ClusterSpec.read(layout.spec()).orElse(spec);
    Path latest = selected.getFirst();
    new CreatedDirectories(layout.createdDirectories())
        .recordMissing(List.of(latest.resolveSibling("")));
    Set<Path> all = new LinkedHashSet<>(selected);
    for (Path earlier : new ClusterContexts(saved).files()) {
      try {
        if (new UserKubeconfig(earlier).has(context())) {
          all.add(earlier);
        }
      } catch (IOException unusable) {
        progress.accept("warning: no longer updated: " + ErrorFormatter.text(unusable));
      }
    }
    if (all.size() > 1) {
      ClusterSpec.writeAtomically(
          list(), all.stream().map(file -> file + "\n").collect(Collectors.joining()));
    } else {
      Files.deleteIfExists(list());
    }
    ClusterSpec withFile = saved.withKubeconfig(latest);
    if (!withFile.equals(saved)) {
      withFile.write(layout.spec());
      withFile.write(HostClusters.LOCAL.activeSpec(spec.slot()));
    }
  }

  /**
   * Puts the context back into the file of the latest {@code up}, and selects nothing. This is for
   * a start by systemd, which no user has asked for, and which a home directory must not prevent.
   */
  public void restore(KubeConfig admin, Consumer<String> progress) {
    try {
      Path file = spec.kubeconfig().orElse(null);
      if (file != null && Files.isDirectory(file.resolveSibling(""))) {
        new UserKubeconfig(file).add(admin, HostClusters.LOCAL.contextsExcept(spec.slot()));
      }
    } catch (IOException failure) {
      progress.accept("warning: cannot add the context: " + ErrorFormatter.text(failure));
    }
  }

  /**
   * Replaces the context's certificates. Tries every file before it throws. A worker has no such
   * file, so its missing administrator certificate is never read.
   */
  public void renew(KubeconfigGenerator kubeconfigs) throws IOException {
    forEach("update", file -> file.renew(kubeconfigs.admin()));
  }

  /** Removes the context. Tries every file before it throws. */
  public void remove(Consumer<String> progress) throws IOException {
    forEach(
        "remove",
        file -> {
          boolean mustChoose = file.remove(context());
          progress.accept("context " + context() + " removed from " + file.file());
          if (mustChoose) {
            progress.accept(UserKubeconfig.CHOOSE_HINT);
          }
        });
    Files.deleteIfExists(list());
  }

  private interface Change {
    void apply(UserKubeconfig file) throws IOException;
  }

  private void forEach(String verb, Change change) throws IOException {
    List<String> failures = new ArrayList<>();
    for (Path file : files()) {
      try {
        change.apply(new UserKubeconfig(file));
      } catch (IOException failure) {
        failures.add(
            "cannot %s the context %s in the kubeconfig %s: %s"
                .formatted(verb, context(), file, ErrorFormatter.text(failure)));
      }
    }
    if (!failures.isEmpty()) {
      throw new IOException(String.join("; ", failures));
    }
  }
}

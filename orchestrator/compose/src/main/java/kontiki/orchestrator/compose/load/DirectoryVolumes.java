package kontiki.orchestrator.compose.load;

import java.util.Set;

/**
 * The named volumes whose {@code driver_opts} bind a directory of the host. Docker treats them as
 * bind mounts, except that an empty one gets the image's files.
 */
public final class DirectoryVolumes {
  private DirectoryVolumes() {}

  /**
   * Returns the project with bind mounts in place of these volumes. Each of those mounts has the
   * key {@code volume.nocopy}.
   */
  public static ComposeProject asBindMounts(ComposeProject project) {
    ComposeNode volumes = project.fullModel().get("volumes");
    return new ComposeProject(
        convert(project.model(), volumes),
        project.directory(),
        project.variables(),
        convert(project.fullModel(), volumes));
  }

  private static ComposeNode convert(ComposeNode model, ComposeNode volumes) {
    return model
        .update("volumes", all -> all.filter((_, volume) -> !isDirectory(volume)))
        .update(
            "services",
            all ->
                all.map((_, service) ->
                    service.update(
                        "volumes", mounts -> mounts.map((_, one) -> mount(one, volumes)))));
  }

  private static boolean isDirectory(ComposeNode volume) {
    ComposeNode options = volume.get("driver_opts");
    return volume.get("driver").text("local").equals("local")
        && !volume.get("external").isTrue()
        && Set.of("type", "o", "device").containsAll(options.entries().keySet())
        && options.get("o").text().matches("bind(,rw)?|rw,bind")
        && options.get("device").text().startsWith("/");
  }

  private static ComposeNode mount(ComposeNode mount, ComposeNode volumes) {
    ComposeNode volume = volumes.get(mount.get("source").text());
    if (!mount.get("type").is("volume") || !isDirectory(volume)) {
      return mount;
    }
    ComposeNode options = mount.get("volume");
    String subpath = options.get("subpath").text();
    return mount
        .with("type", "bind")
        .with("source", volume.get("driver_opts", "device").text() + "/" + subpath)
        .with(
            "volume", options.with("nocopy", options.get("nocopy").isTrue() || !subpath.isEmpty()));
  }
}

package kontiki.integration.volumes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.node.kubelet.mount.LinuxMounter;
import kontiki.node.kubelet.move.MoveHost;
import kontiki.node.kubelet.move.MoveRefusedException;
import kontiki.node.kubelet.move.VolumeMoveAgent;
import kontiki.node.kubelet.volume.DeletedVolumeStore;
import kontiki.node.kubelet.volume.MoveDirectory;
import kontiki.node.kubelet.volume.NodeDiskDriver;
import kontiki.orchestrator.client.ApiException;

/**
 * A kubelet's real code for moves, on real directories. What it simulates is the pods' mounts, the
 * copy of the one file that each volume has, and what a power cut undoes.
 */
final class SimulatedNode implements MoveHost {
  /** The file that has the number of a volume's last write. */
  static final String FILE = "count";

  final String name;
  final Path disks;
  final Set<String> inUse = new HashSet<>();
  final Deque<FutureTask<?>> tasks = new ArrayDeque<>();
  private final MoveHistory world;
  private final Deque<Rename> unsyncedRenames = new ArrayDeque<>();
  private final Set<Object> unsyncedCopies = new HashSet<>();
  private VolumeMoveAgent agent;
  private NodeDiskDriver driver;
  private boolean isUp;
  private boolean isBusy;
  boolean isFull;

  private record Rename(Path from, Path to) {}

  /** Unwinds the code of a kubelet that has died. */
  static final class CrashException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  interface AgentCall<T> {
    T on(VolumeMoveAgent agent) throws IOException;
  }

  SimulatedNode(String name, Path disks, MoveHistory world) throws IOException {
    this.name = name;
    this.disks = Files.createDirectories(disks);
    this.world = world;
    boot();
  }

  boolean isUp() {
    return isUp;
  }

  NodeDiskDriver driver() {
    return driver;
  }

  void boot() throws IOException {
    if (!isUp && !isBusy) {
      driver = NodeDiskDriver.open(disks, new LinuxMounter(), _ -> Optional.empty());
      var kept = DeletedVolumeStore.open(disks, Duration.ofDays(1), world::now);
      var storage = new VolumeMoveAgent.Storage(disks, driver, kept);
      agent = new VolumeMoveAgent(name, storage, world.client(), this, world::now);
      isUp = true;
    }
  }

  /** Kills the kubelet. The pods run on. */
  void crash() {
    isUp = false;
    tasks.clear();
  }

  /**
   * Also stops the pods, undoes the last renames that were not synced, and spoils unsynced files.
   */
  void cutPower() throws IOException {
    crash();
    world.application().losePower(this);
    while (!unsyncedRenames.isEmpty() && world.chance(0.8)) {
      Rename last = unsyncedRenames.removeLast();
      if (Files.exists(last.to())) {
        Files.move(last.to(), last.from());
      }
    }
    unsyncedRenames.clear();
    for (Path directory : DirectoryListing.of(disks)) {
      if (Files.isDirectory(directory) && unsyncedCopies.remove(identity(directory))) {
        Files.writeString(directory.resolve(FILE), "lost in a power cut");
      }
    }
  }

  static Object identity(Path directory) throws IOException {
    return Files.getAttribute(directory, "unix:ino");
  }

  /** Calls the kubelet, which serves one call at a time. Throws if it is down, or dies. */
  <T> T call(AgentCall<T> call) throws IOException {
    if (!isUp || isBusy) {
      throw new IOException(name + " does not respond");
    }
    isBusy = true;
    try {
      return call.on(agent);
    } catch (CrashException crash) {
      throw new IOException(name + " has died", crash);
    } finally {
      isBusy = false;
    }
  }

  void runTask() throws IOException {
    if (isUp && !isBusy && !tasks.isEmpty()) {
      var _ =
          call(_ -> {
            tasks.removeFirst().run();
            return true;
          });
    }
  }

  /** Lets anything else happen, including the death of this node. */
  private void pause() {
    world.interleave();
    if (!isUp) {
      throw new CrashException();
    }
  }

  @Override
  public boolean isInUse(String handle) {
    boolean answer = inUse.contains(handle) && !world.has(PlantedFault.IGNORES_MOUNTS);
    pause();
    return answer;
  }

  @Override
  public void requireTools() {
    pause();
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    pause();
    Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    unsyncedRenames.addLast(new Rename(from, to));
    pause();
  }

  @Override
  public void syncDirectory(Path directory) {
    pause();
    if (!world.has(PlantedFault.SKIPS_DIRECTORY_SYNC)) {
      unsyncedRenames.clear();
    }
  }

  @Override
  public void syncFilesystem(Path directory) {
    pause();
    if (!world.has(PlantedFault.SKIPS_FILE_SYNC)) {
      unsyncedCopies.clear();
    }
  }

  @Override
  public void start(FutureTask<?> task) {
    tasks.addLast(task);
  }

  @Override
  public Receiver receiver(MoveDirectory directory) {
    return new Receiver() {
      @Override
      public void copy(String source, boolean isLast) throws IOException {
        pull(world.nodeAt(source), directory, isLast);
      }

      @Override
      public String progress() {
        return "copying";
      }
    };
  }

  private void pull(SimulatedNode source, MoveDirectory directory, boolean isLast)
      throws IOException {
    if (isLast && world.has(PlantedFault.SKIPS_LAST_PASS)) {
      return;
    }
    world.mayLoseConnection();
    Path from;
    try {
      from =
          source.call(
              agent -> agent.directoryToSend(directory.handle(), directory.moveId(), name, isLast));
    } catch (MoveRefusedException | ApiException forbidden) {
      throw new IOException("the old node refuses", forbidden);
    }
    pause();
    unsyncedCopies.add(identity(directory.path()));
    Files.writeString(directory.path().resolve(FILE), "partly copied");
    pause();
    if (isFull) {
      throw new MoveRefusedException("has run out of disk space during the copy");
    }
    world.mayLoseConnection();
    Files.writeString(directory.path().resolve(FILE), Files.readString(from.resolve(FILE)));
  }
}

package kontiki.node.kubelet.move;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import kontiki.base.time.MonotonicClock;
import kontiki.node.kubelet.files.IoAction;
import kontiki.node.kubelet.files.TreeDeleter;
import kontiki.node.kubelet.task.KeyedLock;
import kontiki.node.kubelet.volume.DeletedVolumeStore;
import kontiki.node.kubelet.volume.MoveDirectory;
import kontiki.node.kubelet.volume.MoveDirectory.Kind;
import kontiki.node.kubelet.volume.NodeDiskDriver;
import kontiki.node.kubelet.volume.ProjectQuotas;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.objects.volume.MoveReport;
import kontiki.orchestrator.objects.volume.MoveReport.State;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeMove;
import kontiki.orchestrator.objects.volume.VolumeMove.Phase;
import kontiki.orchestrator.objects.volume.VolumeOwner;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does this node's part of each {@link VolumeMove}.
 *
 * <p>Each call reads the PV from the API server while it holds the volume's lock, and makes the
 * node's directories agree with it. So it does not matter who calls, how often or how late. At most
 * one node has a directory that pods can mount: the old node renames its own before the last
 * changes are copied, and the new node's copy gets the volume's name only once the PV names that
 * node. Thread-safe.
 */
public final class VolumeMoveAgent {
  private static final Duration SWEEP_PERIOD = Duration.ofMinutes(1);
  private static final int SWEEPS_PER_DAY = 24 * 60;
  private static final Logger LOG = LoggerFactory.getLogger(VolumeMoveAgent.class);

  private final String node;
  private final Storage storage;
  private final Resource<PersistentVolume> volumes;
  private final MoveHost host;
  private final InstantSource clock;
  private final KeyedLock locks = new KeyedLock();
  private final Map<String, IncomingCopy> copies = new ConcurrentHashMap<>();
  private final Semaphore discards = new Semaphore(0);
  private int sweeps;

  /** The node's volumes in the directory {@code disks}. */
  public record Storage(Path disks, NodeDiskDriver driver, DeletedVolumeStore kept) {}

  /** What the API server says about a volume. The PV is null if it has been deleted. */
  private record View(
      @Nullable PersistentVolume volume, @Nullable VolumeMove move, boolean isHere) {
    /** Returns whether a directory belongs to the PV's move, and that is in one of the phases. */
    boolean isIn(MoveDirectory directory, Phase... phases) {
      return move != null
          && move.id().equals(directory.moveId())
          && List.of(phases).contains(move.phase());
    }
  }

  public VolumeMoveAgent(
      String node, Storage storage, ApiClient client, MoveHost host, InstantSource clock) {
    this.node = node;
    this.storage = storage;
    this.volumes = client.resource(PersistentVolume.class);
    this.host = host;
    this.clock = MonotonicClock.of(clock);
  }

  /**
   * Does what the PV's phase asks of this node, without waiting for a copy.
   *
   * @param source HOST:PORT of the old node's kubelet; needed only by the new node
   */
  public MoveReport sync(String handle, String source) throws IOException {
    try (var _ = locks.lock(handle)) {
      View view = read(handle);
      VolumeMove move = view.move();
      String step = move == null ? "" : MoveReport.stepOf(move);
      try {
        Optional<String> waiting =
            settle(handle, view) ? act(handle, view, source) : Optional.of("stopping the copy");
        if (waiting.isEmpty()) {
          // Also if an earlier process has made the change, and was killed before its sync.
          host.syncDirectory(storage.disks());
        }
        return new MoveReport(
            step, waiting.isEmpty() ? State.DONE : State.WORKING, waiting.orElse(""));
      } catch (MoveRefusedException refused) {
        return new MoveReport(step, State.REFUSED, String.valueOf(refused.getMessage()));
      }
    }
  }

  /**
   * Returns the directory that another node may copy.
   *
   * @param isLast whether the caller needs files that no longer change
   * @throws MoveRefusedException unless the PV is moving from this node to that one
   */
  public Path directoryToSend(String handle, String moveId, String receiver, boolean isLast)
      throws IOException {
    try (var _ = locks.lock(handle)) {
      VolumeMove move = read(handle).move();
      var closed = new MoveDirectory(storage.disks(), Kind.CLOSED, moveId, handle);
      boolean isAllowed =
          move != null
              && move.id().equals(moveId)
              && move.from().equals(node)
              && move.to().equals(receiver)
              && move.phase() == (isLast ? Phase.STOPPING : Phase.COPYING);
      if (!isAllowed || (isLast && !isClosed(closed))) {
        throw new MoveRefusedException("does not send this volume to that node now");
      }
      return isLast ? closed.path() : closed.volume();
    }
  }

  private View read(String handle) {
    Optional<PersistentVolume> volume = volumes.find(handle);
    return new View(
        volume.orElse(null),
        volume.flatMap(VolumeMove::of).orElse(null),
        volume.map(NodeDisk::node).filter(node::equals).isPresent());
  }

  /**
   * Deals with the directories that no phase in progress needs, whichever move has made them.
   * Returns false if a copy has to stop first.
   */
  private boolean settle(String handle, View view) throws IOException {
    IncomingCopy copy = copies.get(handle);
    if (copy != null
        && !view.isIn(
            new MoveDirectory(storage.disks(), Kind.INCOMING, copy.moveId(), handle),
            Phase.COPYING,
            Phase.STOPPING)) {
      if (!copy.cancel()) {
        return false;
      }
      copies.remove(handle);
    }
    for (MoveDirectory each : MoveDirectory.list(storage.disks())) {
      if (each.handle().equals(handle)) {
        settle(each, view);
      }
    }
    Path volume = storage.disks().resolve(handle);
    if (view.volume() == null || (view.isHere() && Files.exists(volume))) {
      Files.deleteIfExists(MoveDirectory.leftMarker(volume));
    }
    return true;
  }

  private void settle(MoveDirectory directory, View view) throws IOException {
    boolean isWanted = view.isHere() && Files.notExists(directory.volume());
    switch (directory.kind()) {
      case INCOMING -> {
        if (!view.isIn(directory, Phase.COPYING, Phase.STOPPING)) {
          discard(directory);
        }
      }
      case COMPLETE -> {
        if (isWanted) {
          open(directory);
        } else if (!view.isIn(directory, Phase.STOPPING, Phase.SWITCHING)) {
          discard(directory);
        }
      }
      case CLOSED -> {
        if (view.isIn(directory, Phase.STOPPING, Phase.SWITCHING)) {
          return;
        } else if (isWanted) {
          open(directory);
        } else {
          keep(directory, view);
        }
      }
      case DISCARDED -> {
        // The sweep deletes it, without the lock.
      }
    }
  }

  private void open(MoveDirectory directory) throws IOException {
    host.rename(directory.path(), directory.volume());
    LOG.info("volume={} event=volume-opened move={}", directory.handle(), directory.moveId());
  }

  private void discard(MoveDirectory directory) throws IOException {
    if (Files.notExists(directory.volume())) {
      Files.deleteIfExists(ProjectQuotas.projectFile(directory.volume()));
    }
    host.rename(directory.path(), directory.as(Kind.DISCARDED).path());
    discards.release();
  }

  private void keep(MoveDirectory closed, View view) throws IOException {
    Files.write(MoveDirectory.leftMarker(closed.volume()), new byte[0]);
    host.syncDirectory(storage.disks());
    VolumeOwner unknown = VolumeOwner.of(new JsonObject());
    storage
        .kept()
        .keepMoved(
            closed,
            Optional.ofNullable(view.volume()).flatMap(VolumeOwner::recordedOn).orElse(unknown));
    if (Files.exists(closed.path())) {
      discard(closed);
    }
    LOG.info("volume={} event=volume-moved-away move={}", closed.handle(), closed.moveId());
  }

  /** Returns what this node's part of the phase is waiting for, or empty if it is done. */
  private Optional<String> act(String handle, View view, String source) throws IOException {
    VolumeMove move = view.move();
    PersistentVolume volume = view.volume();
    if (move == null || volume == null) {
      return Optional.empty();
    }
    var closed = new MoveDirectory(storage.disks(), Kind.CLOSED, move.id(), handle);
    if (move.from().equals(node) && view.isIn(closed, Phase.COPYING, Phase.STOPPING)) {
      return send(closed, volume, move.phase());
    } else if (move.to().equals(node) && view.isIn(closed, Phase.COPYING, Phase.STOPPING)) {
      return receive(closed.as(Kind.INCOMING), move.phase(), source);
    } else if (move.to().equals(node) && move.phase() == Phase.SWITCHING) {
      requireNoOtherDirectory(closed.as(Kind.COMPLETE));
      if (Files.notExists(closed.volume())) {
        throw new MoveRefusedException("has lost its copy: delete the Node to use the old copy");
      }
    }
    return Optional.empty();
  }

  private Optional<String> send(MoveDirectory closed, PersistentVolume volume, Phase phase)
      throws IOException {
    Path directory = closed.volume();
    if (Files.exists(NodeDiskDriver.missingMarker(directory))) {
      throw new MoveRefusedException("is restoring the volume, or has failed to");
    }
    if (phase == Phase.COPYING) {
      host.requireTools();
      if (!NodeDisk.hasData(volume)) {
        storage
            .driver()
            .ensureDirectory(closed.handle(), volume.getSpec().getCsi().getVolumeAttributes());
      }
    }
    if (Files.notExists(directory) && Files.notExists(closed.path())) {
      throw new MoveRefusedException("does not have the volume's directory " + directory);
    }
    requireNoOtherDirectory(closed);
    if (phase == Phase.COPYING) {
      return Optional.empty();
    }
    if (Files.exists(directory) && !host.isInUse(closed.handle())) {
      host.rename(directory, closed.path());
      LOG.info("volume={} event=volume-closed move={}", closed.handle(), closed.moveId());
    }
    return isClosed(closed) ? Optional.empty() : Optional.of("waiting for the pods to stop");
  }

  /** A pod may have mounted the directory just before it was renamed, but none can after that. */
  private boolean isClosed(MoveDirectory closed) throws IOException {
    return Files.exists(closed.path()) && !host.isInUse(closed.handle());
  }

  private Optional<String> receive(MoveDirectory incoming, Phase phase, String source)
      throws IOException {
    MoveDirectory complete = incoming.as(Kind.COMPLETE);
    if (Files.exists(complete.path())) {
      return Optional.empty();
    }
    if (Files.notExists(incoming.path())) {
      host.requireTools();
      Files.createDirectory(incoming.path());
    }
    requireNoOtherDirectory(incoming);
    if (!copies.containsKey(incoming.handle())) {
      ProjectQuotas.assignProject(incoming.path(), incoming.ownHandle());
      ProjectQuotas.recordProjectHandle(incoming.volume(), incoming.ownHandle());
    }
    IncomingCopy copy =
        copies.computeIfAbsent(incoming.handle(), _ -> new IncomingCopy(incoming, host, clock));
    if (phase == Phase.COPYING ? !copy.catchUp(source) : !copy.finish(source)) {
      return Optional.of(copy.progress());
    }
    if (phase == Phase.STOPPING) {
      host.rename(incoming.path(), complete.path());
    }
    return Optional.empty();
  }

  /** Refuses the move if both directories exist, because either may have the right data. */
  private static void requireNoOtherDirectory(MoveDirectory own) throws MoveRefusedException {
    if (Files.exists(own.path()) && Files.exists(own.volume())) {
      throw new MoveRefusedException(
          "has another directory for the volume: move %s away".formatted(own.volume()));
    }
  }

  /**
   * Finishes what no controller asks about any longer, as after a node was down, and deletes the
   * discarded copies. One thread calls this.
   */
  public void sweep() {
    try {
      Set<String> handles = new TreeSet<>(copies.keySet());
      if (sweeps++ % SWEEPS_PER_DAY == 0) {
        handles.addAll(MoveDirectory.listLeft(storage.disks()));
      }
      for (MoveDirectory each : MoveDirectory.list(storage.disks())) {
        if (each.kind() == Kind.DISCARDED) {
          attempt(each.handle(), () -> delete(each));
        } else {
          handles.add(each.handle());
        }
      }
      for (String handle : handles) {
        attempt(
            handle,
            () -> {
              try (var _ = locks.lock(handle)) {
                var _ = settle(handle, read(handle));
              }
            });
      }
    } catch (IOException failure) {
      LOG.warn("event=moves-not-listed error={}", failure.toString());
    }
  }

  /** Waits until the next {@link #sweep} is due. */
  public void awaitSweep() throws InterruptedException {
    if (discards.tryAcquire(SWEEP_PERIOD.toSeconds(), TimeUnit.SECONDS)) {
      discards.drainPermits();
    }
  }

  /** Without the sync, a power cut could give the remains their earlier name back. */
  private void delete(MoveDirectory discarded) throws IOException {
    host.syncDirectory(storage.disks());
    TreeDeleter.delete(discarded.path());
  }

  private static void attempt(String handle, IoAction action) {
    try {
      action.run();
    } catch (IOException | ApiException failure) {
      LOG.warn("volume={} event=move-not-cleaned-up error={}", handle, failure.toString());
    }
  }
}

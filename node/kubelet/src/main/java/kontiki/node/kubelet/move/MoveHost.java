package kontiki.node.kubelet.move;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import kontiki.node.kubelet.volume.MoveDirectory;

/** The effects of a move on a node, which a simulation replaces in order to inject faults. */
public interface MoveHost {
  /** Returns whether a pod has the volume mounted, or has begun to mount it. */
  boolean isInUse(String handle) throws IOException;

  /** Throws {@link MoveRefusedException} if this node lacks what a copy needs. */
  void requireTools() throws IOException;

  /** Renames atomically. A power cut may undo that until {@link #syncDirectory} has returned. */
  void rename(Path from, Path to) throws IOException;

  void syncDirectory(Path directory) throws IOException;

  /** Writes all files of a directory's file system to disk. */
  void syncFilesystem(Path directory) throws IOException;

  /** Returns what fills an existing directory from the volume on the old node. */
  Receiver receiver(MoveDirectory directory);

  /** Runs a task in the background. Cancelling it interrupts its thread. */
  void start(FutureTask<?> task);

  /** Copies one volume, in as many passes as are needed. One thread at a time runs a pass. */
  interface Receiver {
    /**
     * Brings the directory up to date. It need not sync it to disk.
     *
     * @param source HOST:PORT of the old node's kubelet
     * @param isLast whether the copy must be exact, which fails unless the volume is closed
     */
    void copy(String source, boolean isLast) throws IOException, InterruptedException;

    /** Describes the progress of the running pass. Any thread may call this. */
    String progress();
  }
}

package kontiki.orchestrator.objects.volume;

import kontiki.base.Internal;

/**
 * A kubelet's response to {@code PUT /disks/HANDLE/move}.
 *
 * @param step the move and phase that the kubelet has read from the PV, as {@link #stepOf} writes
 *     them. The report says nothing about any other step.
 * @param message the progress, or why the node refuses
 */
@Internal
public record MoveReport(String step, State state, String message) {
  /** The request field with the HOST:PORT of the old node's kubelet. The new node reads it. */
  public static final String SOURCE = "source";

  /** How far a node is with its part of a phase. */
  public enum State {
    WORKING,
    /** The part is complete, and stays so after a power cut. */
    DONE,
    /** The node cannot do its part, and retrying would not help. */
    REFUSED
  }

  public static String stepOf(VolumeMove move) {
    return move.id() + "/" + move.phase();
  }
}

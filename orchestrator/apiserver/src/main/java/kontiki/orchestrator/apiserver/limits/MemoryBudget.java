package kontiki.orchestrator.apiserver.limits;

import kontiki.orchestrator.api.tree.JsonLimits;

/**
 * Divides the heap among the things that clients can make the control plane hold. The watch history
 * takes up to another eighth, and the rest is for the program itself and for garbage collection.
 */
public record MemoryBudget(long heapBytes) {
  /** About what an empty control plane needs. */
  private static final long BASE_BYTES = 48L << 20;

  /** Returns the limit for all stored objects. */
  long objectBytes() {
    return Math.max(heapBytes / 4, heapBytes / 8 * 5 - BASE_BYTES);
  }

  /** Returns the part of {@link #objectBytes} that Events can use. */
  long eventBytes() {
    return objectBytes() / 4;
  }

  /** Returns by how much the writes that keep workloads running may exceed {@link #objectBytes}. */
  long objectReserveBytes() {
    return heapBytes / 32;
  }

  /** Returns the limit for the request bodies that are still arriving. The largest one fits. */
  long receivingBytes() {
    return Math.max(heapBytes / 32, JsonLimits.REQUEST.bytes());
  }

  /** Returns the limit for the copies of objects that requests work on. */
  long requestBytes() {
    return heapBytes / 8;
  }

  /** Returns the limit for open watches and other long-running requests. */
  long watchBytes() {
    return heapBytes / 16;
  }

  /** Returns the limit for what lists work on. Reads of single objects have as much again. */
  long readBytes() {
    return heapBytes / 32;
  }

  /** Returns the limit for unread responses, and the former versions of objects that they keep. */
  long unreadBytes() {
    return heapBytes / 16;
  }

  /** Returns the part of {@link #requestBytes} that large requests can use. */
  long largeRequestBytes() {
    return requestBytes() / 4 * 3;
  }
}

package kontiki.orchestrator.scheduler.model;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;
import java.util.function.IntConsumer;

/**
 * An immutable list of nodes, stored in chunks that a modified copy shares with its original.
 * Replacing a node, and finding the replaced nodes later, takes little time in a large cluster.
 */
public final class NodeList extends AbstractList<NodeInfo> implements RandomAccess {
  private static final int CHUNK_SIZE = 64;

  private final NodeInfo[][] chunks;
  private final int size;

  private NodeList(NodeInfo[][] chunks, int size) {
    this.chunks = chunks;
    this.size = size;
  }

  /** Returns the argument itself if it is a {@code NodeList}. */
  public static NodeList copyOf(List<NodeInfo> nodes) {
    if (nodes instanceof NodeList list) {
      return list;
    }
    NodeInfo[][] chunks = new NodeInfo[Math.ceilDiv(nodes.size(), CHUNK_SIZE)][];
    for (int i = 0; i < chunks.length; i++) {
      int end = Math.min(nodes.size(), (i + 1) * CHUNK_SIZE);
      chunks[i] = nodes.subList(i * CHUNK_SIZE, end).toArray(NodeInfo[]::new);
    }
    return new NodeList(chunks, nodes.size());
  }

  @Override
  public NodeInfo get(int index) {
    return chunks[index / CHUNK_SIZE][index % CHUNK_SIZE];
  }

  @Override
  public int size() {
    return size;
  }

  /** Returns a copy with one node replaced. */
  public NodeList with(int index, NodeInfo node) {
    NodeInfo[] chunk = chunks[index / CHUNK_SIZE].clone();
    chunk[index % CHUNK_SIZE] = node;
    NodeInfo[][] changed = chunks.clone();
    changed[index / CHUNK_SIZE] = chunk;
    return new NodeList(changed, size);
  }

  /** Reports each index at which another list of the same size has a different instance. */
  public void forEachDifference(NodeList other, IntConsumer action) {
    for (int i = 0; i < chunks.length; i++) {
      if (chunks[i] == other.chunks[i]) {
        continue;
      }
      for (int j = 0; j < chunks[i].length; j++) {
        if (chunks[i][j] != other.chunks[i][j]) {
          action.accept(i * CHUNK_SIZE + j);
        }
      }
    }
  }
}

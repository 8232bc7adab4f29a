package kontiki.node.kubelet.logexport;

import java.util.ArrayList;
import java.util.List;

/** What was read from one log for one batch. Nothing in it is counted until it is delivered. */
final class LogChunk {
  final List<ExportLine> lines = new ArrayList<>();

  /** An estimate of the memory and the request size that the chunk takes. */
  long bytes;

  long malformedLines;
  long truncatedLines;
  long removedFiles;

  /** Whether the log had no more lines. */
  boolean reachedEnd;
}

package kontiki.node.kubelet.logexport;

import java.time.Instant;

/**
 * A log line to send.
 *
 * @param id the same whenever the line is read, and different for every other line of the cluster
 * @param partial whether this is a part of a long line that continues in the stream's next line
 */
record ExportLine(
    LogOrigin origin, String id, Instant time, String stream, String message, boolean partial) {}

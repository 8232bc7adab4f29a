package kontiki.node.setup.host.system;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.TreeMap;

/** A regular file or a directory of a {@link MemoryHost}. */
public final class MemoryFile {
  /** Null for a regular file. */
  final TreeMap<String, MemoryFile> children;

  final long inode;
  Instant changed;
  byte[] content = new byte[0];
  long size;

  /** Whether a mapped page has been written since the last sync. */
  boolean isDirty;

  private boolean isReadable = true;

  MemoryFile(boolean isDirectory, long inode, Instant changed) {
    this.children = isDirectory ? new TreeMap<>() : null;
    this.inode = inode;
    this.changed = changed;
  }

  public boolean isDirectory() {
    return children != null;
  }

  public List<String> names() {
    return List.copyOf(children.keySet());
  }

  /** Returns null if there is no such entry. */
  public MemoryFile child(String name) {
    return children == null ? null : children.get(name);
  }

  public byte[] content() {
    return content;
  }

  public String text() {
    return new String(content, StandardCharsets.UTF_8);
  }

  public Instant changed() {
    return changed;
  }

  public long size() {
    return size;
  }

  /** Makes the file as slow to read as one of this size. */
  public void setSize(long bytes) {
    size = bytes;
  }

  /** Returns what changes if the file is replaced or gets a new ctime. */
  public Object version() {
    return List.of(inode, changed, size);
  }

  public boolean isReadable() {
    return isReadable;
  }

  public void setReadable(boolean readable) {
    isReadable = readable;
  }
}

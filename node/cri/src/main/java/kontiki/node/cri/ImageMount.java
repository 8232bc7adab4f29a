package kontiki.node.cri;

import java.util.List;

/**
 * The arguments of a {@code mount} system call that exposes an image's files.
 *
 * @param type the filesystem type, such as {@code overlay}, or {@code bind} for a directory
 * @param options the mount options, as in fstab
 */
public record ImageMount(String type, String source, List<String> options) {
  public ImageMount {
    options = List.copyOf(options);
  }
}

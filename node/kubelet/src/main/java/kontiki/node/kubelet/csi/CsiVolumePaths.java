package kontiki.node.kubelet.csi;

import java.nio.file.Path;

/**
 * The paths of a staged or published CSI volume.
 *
 * @param data the directory that holds the {@link CsiVolumeData}
 * @param target the target path passed to the driver
 */
record CsiVolumePaths(Path data, Path target) {}

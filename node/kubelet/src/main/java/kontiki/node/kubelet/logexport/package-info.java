/** Sends container logs to Elasticsearch, OpenSearch or an OTLP receiver: docs/log-export.md. */
@NullMarked
package kontiki.node.kubelet.logexport;

import org.jspecify.annotations.NullMarked;

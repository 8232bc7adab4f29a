/** HTTP/2 connections and protocol parsing. Not public API. */
@NullMarked
package kontiki.pki.transport.internal.http;

import org.jspecify.annotations.NullMarked;

/**
 * Serves the web page at {@code /ui/}. The page itself is the ES modules in the resources of this package; it runs in
 * the browser, and learns about a region only through the HTTP API. Nothing here reads state or checks a token.
 * {@code UiFiles} describes how to change and test the page.
 */
@NullMarked
package dev.steppe.agent.ui;

import org.jspecify.annotations.NullMarked;

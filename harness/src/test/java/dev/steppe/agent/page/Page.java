package dev.steppe.agent.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** A tab with storage of its own. Closing it fails if the console has shown an error. Used by one thread. */
final class Page implements AutoCloseable {
    private static final int PHONE_WIDTH = 390;
    private static final int DESK_WIDTH = 1280;
    private static final int HEIGHT = 720;
    private static final String SCREENSHOTS = System.getProperty("steppe.screenshots", "");

    /** Waits in the browser, since a poll over the socket costs more than the page does. */
    private static final String AWAIT = """
            new Promise((resolve) => {
              const endMs = performance.now() + 1000;
              const poll = () => {
                const holds = Boolean(%s);
                if (holds || performance.now() > endMs) resolve(holds); else setTimeout(poll, 40);
              };
              poll();
            })""";

    private static final String CONTROL = """
            [...(document.querySelector('dialog[open]') ?? document).querySelectorAll('button, a, summary')]
              .find((control) => control.checkVisibility() && !control.disabled
                && (control.ariaLabel ?? control.innerText).trim() === %s)""";

    /** Elements beyond the right edge, unless an ancestor scrolls or clips them. */
    private static final String OVERFLOW = """
            (() => {
              const { clientWidth, scrollWidth } = document.documentElement;
              return scrollWidth <= clientWidth ? '' : scrollWidth + ' px: ' + [...document.querySelectorAll('body *')]
                .filter((element) => element.getBoundingClientRect().right > clientWidth)
                .slice(0, 5).map((element) => element.tagName + '.' + element.getAttribute('class')).join(' ');
            })()""";

    private final Chromium browser;
    private final String contextId;
    private final String sessionId;
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final List<String> failedRequests = new CopyOnWriteArrayList<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private boolean allowsFailedRequests;

    Page(Chromium browser) {
        this.browser = browser;
        contextId = browser.call(null, "Target.createBrowserContext", Map.of())
                .path("browserContextId")
                .asText();
        String targetId = browser.call(
                        null, "Target.createTarget", Map.of("url", "about:blank", "browserContextId", contextId))
                .path("targetId")
                .asText();
        sessionId = browser.call(null, "Target.attachToTarget", Map.of("targetId", targetId, "flatten", true))
                .path("sessionId")
                .asText();
        browser.listen(sessionId, this::onEvent);
        List.of("Runtime", "Log", "Network").forEach(domain -> call(domain + ".enable", Map.of()));
        resize(DESK_WIDTH, HEIGHT);
    }

    private void onEvent(JsonNode event) {
        JsonNode parameters = event.path("params");
        switch (event.path("method").asText()) {
            case "Runtime.exceptionThrown" -> errors.add(parameters.toString());
            case "Runtime.consoleAPICalled" -> errors.add(parameters.findValuesAsText("description") + " logged");
            case "Network.requestWillBeSent" ->
                requests.add(parameters.at("/request/url").asText());
            case "Log.entryAdded" -> {
                JsonNode entry = parameters.path("entry");
                if (entry.path("level").asText().equals("error")) {
                    boolean isOfNetwork = entry.path("source").asText().equals("network");
                    (isOfNetwork ? failedRequests : errors).add(entry.path("text") + " " + entry.path("url"));
                }
            }
            default -> {}
        }
    }

    /** Any command of the DevTools protocol. */
    JsonNode call(String method, Map<String, ?> parameters) {
        return browser.call(sessionId, method, parameters);
    }

    /** The browser logs every failed request as an error, also one that the page handles. */
    void allowFailedRequests() {
        allowsFailedRequests = true;
    }

    /** The addresses that the tab has requested, in order. */
    List<String> requests() {
        return List.copyOf(requests);
    }

    /** Loads the address, and waits for the first view. */
    void open(String url) {
        call("Page.navigate", Map.of("url", url));
        await("document.querySelector('main h1, main .notice')");
    }

    /** Signs in through the form. Before that, the page's requests are denied. */
    void signIn(Site site, String secret) {
        allowFailedRequests();
        open(site.url("/ui/sign-in"));
        type("input[name=secret]", secret);
        press("Enter");
        await("location.pathname === '/ui/'");
    }

    /** The value of a JavaScript expression, or of its promise. */
    JsonNode eval(String expression) {
        JsonNode result = call("Runtime.evaluate", evaluation(expression));
        assertFalse(result.has("exceptionDetails"), () -> expression + ": " + result);
        return result.at("/result/value");
    }

    private static Map<String, Object> evaluation(String expression) {
        return Map.of("expression", expression, "awaitPromise", true, "returnByValue", true);
    }

    /** Waits until a JavaScript expression is truthy, also across a navigation. */
    void await(String condition) {
        Eventually.passes(() -> {
            JsonNode response = browser.send(sessionId, "Runtime.evaluate", evaluation(AWAIT.formatted(condition)));
            if (!errors.isEmpty()) {
                throw new IllegalStateException("the console has errors: " + errors);
            }
            assertTrue(
                    response.at("/result/result/value").asBoolean(),
                    () -> "not true: " + condition + "\n" + failedRequests + "\nThe page shows:\n" + text("body"));
        });
    }

    void awaitText(String text) {
        awaitText("body", text);
    }

    void awaitText(String selector, String text) {
        await(textOf(selector) + ".includes(" + quoted(text) + ")");
    }

    /** The visible text of all elements that match. */
    String text(String selector) {
        return eval(textOf(selector)).asText();
    }

    int count(String selector) {
        return eval("document.querySelectorAll(" + quoted(selector) + ").length")
                .asInt();
    }

    private static String textOf(String selector) {
        return "[...document.querySelectorAll(" + quoted(selector) + ")].map((found) => found.innerText).join('\\n')";
    }

    static String quoted(String text) {
        return new TextNode(text).toString();
    }

    /** Clicks the button or link with this label as soon as it is there; in the dialog, if one is open. */
    void click(String label) {
        await("((control) => control && (control.focus(), control.click(), true))(" + CONTROL.formatted(quoted(label))
                + ")");
    }

    /** Clicks in the dialog, and waits until it has closed. */
    void confirm(String label) {
        await("document.querySelector('dialog[open]')");
        click(label);
        await("!document.querySelector('dialog[open]')");
    }

    /** Replaces the content of a field. */
    void type(String selector, String text) {
        String field = "document.querySelector(" + quoted(selector) + ")";
        await(field);
        eval(field + ".focus(), " + field + ".select()");
        call("Input.insertText", Map.of("text", text));
    }

    /** Presses a character's key, or one such as {@code Enter}, {@code Escape}, {@code Tab} or {@code ArrowLeft}. */
    void press(String key) {
        int code = Map.of("Tab", 9, "Enter", 13, "Escape", 27).getOrDefault(key, 0);
        String text = key.equals("Enter") ? "\r" : key.length() == 1 ? key : "";
        for (String type : List.of("keyDown", "keyUp")) {
            call(
                    "Input.dispatchKeyEvent",
                    Map.of("type", type, "key", key, "windowsVirtualKeyCode", code, "text", text));
        }
    }

    /** Fails if the view is wider than a phone or a desktop. Saves it in both themes to {@code steppe.screenshots}. */
    void checkLayout(String name) throws IOException {
        for (int width : List.of(PHONE_WIDTH, DESK_WIDTH)) {
            resize(width, HEIGHT);
            assertEquals("", eval(OVERFLOW).asText(), name + " overflows at " + width + " px");
            if (!SCREENSHOTS.isEmpty()) {
                resize(width, eval("document.documentElement.scrollHeight").asInt());
                for (String theme : List.of("dark", "light")) {
                    screenshot(theme, Path.of(SCREENSHOTS, name + "-" + width + "-" + theme + ".png"));
                }
            }
        }
    }

    private void screenshot(String theme, Path file) throws IOException {
        Map<String, String> feature = Map.of("name", "prefers-color-scheme", "value", theme);
        call("Emulation.setEmulatedMedia", Map.of("features", List.of(feature)));
        await("document.documentElement.dataset.theme === " + quoted(theme));
        String picture = call("Page.captureScreenshot", Map.of()).path("data").asText();
        Files.createDirectories(file.getParent());
        Files.write(file, Base64.getDecoder().decode(picture));
    }

    private void resize(int width, int height) {
        call(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
        eval("new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)))");
    }

    /** Leaves the page, so that an agent can end without failing its requests. */
    void leave() {
        call("Page.navigate", Map.of("url", "about:blank"));
    }

    @Override
    public void close() {
        browser.call(null, "Target.disposeBrowserContext", Map.of("browserContextId", contextId));
        assertEquals(List.of(), errors, "errors in the console");
        assertTrue(allowsFailedRequests || failedRequests.isEmpty(), () -> "failed requests: " + failedRequests);
    }
}

package dev.steppe.connect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.URI;
import java.net.URISyntaxException;
import org.junit.jupiter.api.Test;

final class WebAddressesTest {
    @Test
    void encodesWhatUriRefusesAndKeepsWhatIsEncoded() throws Exception {
        assertEquals(
                "http://[::1]:8/a%7Bb%7D%7C%20%2F%25zz%C3%A9?c=%5B%5D",
                WebAddresses.parse("http://[::1]:8/a{b}| %2F%zz\u00e9?c=[]#d#e").toString());
        assertThrows(URISyntaxException.class, () -> WebAddresses.parse("http://a/b\nc"));
    }

    @Test
    void resolvesLocations() throws Exception {
        URI from = URI.create("http://a_b:8/c/d?e");
        assertEquals("http://a_b:8/c/%7Bf", WebAddresses.resolve(from, "{f").toString());
        assertEquals("http://a_b:8/c/d?%7C", WebAddresses.resolve(from, "?|").toString());
        assertEquals("http://g/%20", WebAddresses.resolve(from, "//g/ ").toString());
        assertEquals(
                "http://a/b", WebAddresses.resolve(URI.create("http://a"), "b").toString());
    }

    @Test
    void findsAHostWithAnUnderscore() {
        URI address = URI.create("http://me:a%40b@my_host:81/");
        assertEquals("my_host", WebAddresses.host(address));
        assertEquals(81, WebAddresses.port(address));
        assertEquals("me:a@b", WebAddresses.userInfo(address));
        assertEquals("", WebAddresses.host(URI.create("http://-my_host/")));
    }
}

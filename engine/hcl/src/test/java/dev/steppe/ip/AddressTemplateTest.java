package dev.steppe.ip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AddressTemplateTest {
    private final AddressTemplate templates = new AddressTemplate(TestMachine.ADDRESSES);

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            10.1.1.1; 10.1.1.1
            {{GetPrivateIP}}:4647; 10.0.1.5:4647
            {{ GetPublicIPs }}; 203.0.113.7 2001:db8::7
            {{ GetInterfaceIP "eth1" }}; 10.0.1.5
            {{- GetInterfaceIP "^dock" -}}; 172.17.0.1
            {{ GetDefaultInterfaces | attr "name" }}; eth0
            {{ GetPrivateInterfaces | include "network" "172.16.0.0/12" | attr "address" }}; 172.17.0.1
            {{ GetPrivateInterfaces | include "type" "IPv6" | attr "address" }}:1; [fd00::5]:1
            {{ GetAllInterfaces | exclude "name" "lo|eth" | attr "string" }}; 172.17.0.1/16
            {{ GetAllInterfaces | include "rfc" "1918" | sort "-name" | join "name" "," }}; eth1,docker0
            {{ GetAllInterfaces | include "flags" "forwardable|up" | offset 1 | limit 1 | attr "address" }}; 203.0.113.7
            """)
    void selectsAddresses(String template, String expected) throws AddressFault {
        assertEquals(expected, templates.render(template));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            {{ GetInterfaceIP "wg0" }}; selects no address
            {{ GetPrivateIp }}; unknown function GetPrivateIp
            {{ GetPrivateIP; without }}
            {{ }}; a function is missing
            {{ GetAllInterfaces }}; must end with attr or join
            {{ GetInterfaceIP }}; too few arguments
            {{ GetInterfaceIP "( }}; a quote is not closed
            {{ GetInterfaceIP "(" }}; has the pattern (
            {{ GetAllInterfaces | limit x | attr "name" }}; write a count
            """)
    void namesWhatIsWrong(String template, String message) {
        String text = String.valueOf(assertThrows(AddressFault.class, () -> templates.render(template))
                .getMessage());
        assertTrue(text.contains(message), text);
    }
}

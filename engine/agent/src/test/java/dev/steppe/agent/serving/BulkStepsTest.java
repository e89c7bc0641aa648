package dev.steppe.agent.serving;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.agent.http.Content;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BulkStepsTest {
    private static Content json(String text) {
        return Content.of(text.replace('\'', '"'));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'Job': {'After': {'End': ['a']}}}                    | true
            {'Job': {'aFTER': {'End': ['a']}}}                    | true
            {'Job': {'Meta': {'steppe_after_success': 'a'}}}      | true
            {'Job': {'Meta': {'steppe_aft\\u0065r_end': 'a'}}}    | true
            {'Job': {'Disconnect': {'LostAfter': 1}, 'ID': 'a'}}  | false
            {}                                                    | false
            """)
    void findsEverySpellingOfADependency(String body, boolean mayAwait) {
        assertEquals(mayAwait, BulkSteps.mayAwait(json(body)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'Job': {'SubmittedWith': 1.10}}         | {'SubmittedWith':['a','é'],'Job': {'SubmittedWith': 1.10}}
            {'Job': 'é', 'submittedwith': [ 'c']}    | {'Job': 'é', 'submittedwith': ['a','é', 'c']}
            {'Job': {}, 'SubmittedWith': [ ]}        | {'Job': {}, 'SubmittedWith': ['a','é' ]}
            {'SubmittedWith': null, 'Job': {}}       | {'SubmittedWith': ['a','é'], 'Job': {}}
            {'SubmittedWith': 'c', 'Job': {}}        | {'SubmittedWith': 'c', 'Job': {}}
            """)
    void addsToTheStepsThatABodyNamesAndChangesNothingElse(String body, String expected) {
        byte[] bytes = BulkSteps.withTogetherIds(json(body), List.of("a", "é")).bytes();

        assertEquals(expected.replace('\'', '"'), new String(bytes, StandardCharsets.UTF_8));
    }
}

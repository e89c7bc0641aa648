// Preact, its hooks and htm's templates. The agent serves the library from its WebJar.
export {
  html, render, useCallback, useEffect, useErrorBoundary, useLayoutEffect, useMemo, useReducer, useRef, useState,
} from '../lib/htm-preact.js';

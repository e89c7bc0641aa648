// Lays nodes out as square cells, and paints them on a canvas. Use is a shade; a status is a mark in the cell.
import { shareOf } from './fleet.js';

/** The upper bounds of the shades; the first is for idle nodes. */
export const SHADES = [0, 0.25, 0.5, 0.75, 0.9, Infinity];

/** Strokes in a cell of size 1, as x and y of their ends. */
export const MARKS = {
  draining: { tone: 'wait', strokes: [[0.25, 0.35, 0.5, 0.7], [0.5, 0.7, 0.75, 0.35]] },
  ineligible: { tone: 'wait', strokes: [[0.22, 0.5, 0.78, 0.5]] },
  disconnected: { tone: 'bad', strokes: [[0.27, 0.73, 0.73, 0.27]] },
  initializing: { tone: 'idle', strokes: [[0.5, 0.22, 0.5, 0.78]] },
  down: { tone: 'bad', strokes: [[0.27, 0.27, 0.73, 0.73], [0.27, 0.73, 0.73, 0.27]] },
};

const DIMMED_ALPHA = 0.15;
/** Pairs of the largest fleet and the distance of its cells in pixels. */
const PITCHES = [[48, 40], [400, 24], [2500, 14], [Infinity, 9]];

export const pitchFor = (nodeCount) => PITCHES.find(([limit]) => nodeCount <= limit)[1];

export class Grid {
  constructor(cellCount, widthPx, pitch) {
    this.cellCount = cellCount;
    this.pitch = pitch;
    this.size = pitch - Math.max(1, Math.round(pitch / 10));
    this.columns = Math.max(1, Math.min(cellCount, Math.floor(widthPx / pitch)));
    this.width = this.columns * pitch;
    this.height = Math.ceil(cellCount / this.columns) * pitch;
  }

  cornerOf(index) {
    return [index % this.columns * this.pitch, Math.floor(index / this.columns) * this.pitch];
  }

  /** The cell at a point; undefined if there is none. */
  indexAt(x, y) {
    const index = Math.floor(y / this.pitch) * this.columns + Math.floor(x / this.pitch);
    return x >= 0 && x < this.width && index >= 0 && index < this.cellCount ? index : undefined;
  }
}

/** Resolves colour tokens through an element, since a canvas knows no custom properties. */
function paletteOf(element) {
  const colours = new Map();
  return (token) => {
    if (!colours.has(token)) {
      element.style.color = `var(--${token})`;
      colours.set(token, getComputedStyle(element).color);
    }
    return colours.get(token);
  };
}

function paintMark(context, { strokes }, [x, y], size) {
  context.beginPath();
  for (const [fromX, fromY, toX, toY] of strokes) {
    context.moveTo(x + fromX * size, y + fromY * size);
    context.lineTo(x + toX * size, y + toY * size);
  }
  context.stroke();
}

/** Paints `nodes` by their share of `measure`; those that `matches` refuses are dimmed. */
export function paint(canvas, grid, nodes, measure, matches) {
  canvas.width = grid.width * devicePixelRatio;
  canvas.height = grid.height * devicePixelRatio;
  const colour = paletteOf(canvas);
  const context = canvas.getContext('2d');
  context.scale(devicePixelRatio, devicePixelRatio);
  context.lineCap = 'round';
  nodes.forEach((node, index) => {
    const corner = grid.cornerOf(index);
    const share = shareOf(node, measure);
    const mark = MARKS[node.status];
    context.globalAlpha = matches(node) ? 1 : DIMMED_ALPHA;
    if (mark) {
      context.fillStyle = colour(mark.tone);
      context.fillRect(...corner, grid.size, grid.size);
      context.strokeStyle = colour('surface');
      context.lineWidth = Math.max(1.25, grid.size / 10);
      paintMark(context, mark, corner, grid.size);
    } else if (Number.isNaN(share)) {
      context.strokeStyle = colour('line');
      context.lineWidth = 1;
      context.strokeRect(corner[0] + 0.5, corner[1] + 0.5, grid.size - 1, grid.size - 1);
    } else {
      context.fillStyle = colour(`shade-${SHADES.findIndex((bound) => share <= bound)}`);
      context.fillRect(...corner, grid.size, grid.size);
    }
  });
}

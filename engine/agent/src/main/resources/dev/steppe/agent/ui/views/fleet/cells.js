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
const PITCHES = [[48, 40], [400, 24], [2500, 14], [Infinity, 8]];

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

/** A canvas knows no custom properties, so its element resolves them. */
function colourOf(canvas, token) {
  canvas.style.color = `var(--${token})`;
  return getComputedStyle(canvas).color;
}

/** A status with a mark, the number of a shade, or -1 for a node without the resource. */
function lookOf(node, measure) {
  const share = shareOf(node, measure);
  return node.status in MARKS ? node.status : SHADES.findIndex((bound) => share <= bound);
}

function paintCells(context, corners, size, look) {
  const { tone = `shade-${look}`, strokes = [] } = MARKS[look] ?? {};
  if (look === -1) {
    context.strokeStyle = colourOf(context.canvas, 'line');
    context.lineWidth = 1;
    corners.forEach(([x, y]) => context.strokeRect(x + 0.5, y + 0.5, size - 1, size - 1));
    return;
  }
  context.fillStyle = colourOf(context.canvas, tone);
  context.strokeStyle = colourOf(context.canvas, 'surface');
  context.lineWidth = Math.max(1.25, size / 10);
  context.beginPath();
  for (const [x, y] of corners) {
    context.fillRect(x, y, size, size);
    for (const [fromX, fromY, toX, toY] of strokes) {
      context.moveTo(x + fromX * size, y + fromY * size);
      context.lineTo(x + toX * size, y + toY * size);
    }
  }
  context.stroke();
}

/** Paints `nodes` by their share of `measure`; those that `matches` refuses are dimmed. */
export function paint(canvas, grid, nodes, measure, matches) {
  canvas.width = grid.width * devicePixelRatio;
  canvas.height = grid.height * devicePixelRatio;
  const context = canvas.getContext('2d');
  context.scale(devicePixelRatio, devicePixelRatio);
  context.lineCap = 'round';
  // Cells of one look are painted together: a change of the colour costs more than a cell.
  const [bright, dimmed] = [new Map(), new Map()];
  nodes.forEach((node, index) => {
    const cornersByLook = matches(node) ? bright : dimmed;
    const look = lookOf(node, measure);
    if (!cornersByLook.has(look)) {
      cornersByLook.set(look, []);
    }
    cornersByLook.get(look).push(grid.cornerOf(index));
  });
  bright.forEach((corners, look) => paintCells(context, corners, grid.size, look));
  context.globalAlpha = DIMMED_ALPHA;
  dimmed.forEach((corners, look) => paintCells(context, corners, grid.size, look));
}

package logit

import (
	"context"
	"math"
	"slices"
)

// Penalties are fixed, so that no held-out row has a say in them.
const (
	ridge      = 1.0  // on each weight
	levelRidge = 0.2  // more for each level of a category: many levels are mostly noise
	stiffness  = 10.0 // on each bend of a number's line
)

const (
	maxNewtonSteps = 50
	maxInnerSteps  = 100
	tolerance      = 1e-8 // of the loss, for each row
)

// problem is the penalised negative log-likelihood of encoded rows.
type problem struct {
	terms  []term
	cells  []cell // row by row
	labels []bool
	size   int // of the weights
}

func (p *problem) row(i int) []cell { return p.cells[i*len(p.terms) : (i+1)*len(p.terms)] }

// times multiplies row i by w.
func (p *problem) times(i int, w []float64) float64 {
	z := w[p.size-1]
	for _, c := range p.row(i) {
		z += c.of(w)
	}
	return z
}

// spread adds x times row i to sum.
func (p *problem) spread(sum []float64, i int, x float64) {
	sum[p.size-1] += x
	for _, c := range p.row(i) {
		next := x * float64(c.next)
		sum[c.index] += x - next
		sum[c.index+1] += next
	}
}

// penalty multiplies the penalty matrix by w.
func (p *problem) penalty(w []float64) []float64 {
	out := make([]float64, p.size)
	for _, t := range p.terms {
		for j := t.first; j < t.first+t.size(); j++ {
			out[j] = (ridge + levelRidge*float64(len(t.levels))) * w[j]
		}
		for j := t.first + 1; j < t.first+len(t.knots)-1; j++ {
			bend := stiffness * (w[j-1] - 2*w[j] + w[j+1])
			out[j-1], out[j], out[j+1] = out[j-1]+bend, out[j]-2*bend, out[j+1]+bend
		}
	}
	return out
}

func (p *problem) loss(w []float64) float64 {
	sum := dot(w, p.penalty(w)) / 2
	for i, positive := range p.labels {
		z := p.times(i, w)
		if positive {
			z = -z
		}
		sum += max(z, 0) + math.Log1p(math.Exp(-math.Abs(z)))
	}
	return sum
}

// solve minimises the loss by Newton's method, halving a step that does not lower it.
func (p *problem) solve(ctx context.Context, rate float64) ([]float64, error) {
	w := make([]float64, p.size)
	w[p.size-1] = math.Log(rate / (1 - rate))
	loss := p.loss(w)
	for range maxNewtonSteps {
		step, before := p.newtonStep(ctx, w), loss
		for length := 1.0; length > 1e-4; length /= 2 {
			next := slices.Clone(w)
			add(next, -length, step)
			if l := p.loss(next); l <= loss {
				w, loss = next, l
				break
			}
		}
		if before-loss < tolerance*float64(len(p.labels)) {
			break
		}
	}
	return w, ctx.Err()
}

// newtonStep solves Hessian × step = gradient by preconditioned conjugate gradients. The Hessian is never formed, so
// the work grows only with the number of cells.
func (p *problem) newtonStep(ctx context.Context, w []float64) []float64 {
	residual, scale, variance := p.penalty(w), make([]float64, p.size), make([]float64, len(p.labels))
	for i, positive := range p.labels {
		miss := sigmoid(p.times(i, w))
		if variance[i] = miss * (1 - miss); positive {
			miss--
		}
		p.spread(residual, i, miss)
		p.spread(scale, i, variance[i])
	}
	scaled := func() []float64 {
		out := make([]float64, p.size)
		for j := range out {
			out[j] = residual[j] / (scale[j] + stiffness)
		}
		return out
	}
	step, direction := make([]float64, p.size), scaled()
	norm := dot(residual, direction)
	for n, goal := 0, max(norm/1000, 1e-20); n < maxInnerSteps && norm > goal && ctx.Err() == nil; n++ {
		product := p.penalty(direction)
		for i, v := range variance {
			p.spread(product, i, v*p.times(i, direction))
		}
		length := norm / dot(direction, product)
		add(step, length, direction)
		add(residual, -length, product)
		next := scaled()
		nextNorm := dot(residual, next)
		add(next, nextNorm/norm, direction)
		direction, norm = next, nextNorm
	}
	return step
}

func dot(a, b []float64) (sum float64) {
	for i := range a {
		sum += a[i] * b[i]
	}
	return sum
}

func add(to []float64, factor float64, v []float64) {
	for i := range to {
		to[i] += factor * v[i]
	}
}
